import type { ConditionType } from '../../model/conditions/condition.ts';
import type { LogLine } from '../../model/observation.ts';
import type { IntegrationCapabilities } from '../integration.ts';

interface Signature {
  /** The integration that declares the type. */
  readonly source: string;
  readonly type: ConditionType;
  readonly text: string;
}

export interface FatalLogLine extends Signature {
  readonly line: LogLine;
}

const matchesMax = 1_000;
const lineCharsMax = 2_000;

/** The last line of each instance that has one of an integration's `fatalLogTexts`. */
export class FatalLogLines {
  /** The analysis removes those that no exit has followed. */
  readonly matches = new Map<string, FatalLogLine>();
  readonly #signatures: readonly Signature[];

  constructor(integrations: readonly IntegrationCapabilities[] = []) {
    this.#signatures = integrations.flatMap(({ name: source, conditions = [] }) =>
      conditions.flatMap((type) => (type.fatalLogTexts ?? []).map((text) => ({ source, type, text }))),
    );
  }

  observe(line: LogLine): void {
    if (this.#signatures.length === 0 || line.entity.kind !== 'instance') return;
    const text = line.text.slice(0, lineCharsMax);
    for (const signature of this.#signatures) {
      if (!text.includes(signature.text)) continue;
      const key = `${signature.source} ${line.entity.id}`;
      if (this.matches.has(key) || this.matches.size < matchesMax)
        this.matches.set(key, { ...signature, line: { ...line, text } });
    }
  }
}
