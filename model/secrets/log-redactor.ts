import { isSecretSetting } from './names.ts';
import { withoutLoggedSecrets, withoutSecrets } from './secret-patterns.ts';

/** An RSA key of 8,192 bits. The bound ends a key whose last line never comes. */
const keyLinesMax = 100;
const writersMax = 1_000;

/** A line that ends with a name, whose value YAML or indented JSON writes on the next line. */
const nameLine = /^[\s-]{0,40}"?(?:name|key)"?: ["']?([\w.-]{1,100})["']?,?$/i;
const keyLine = /(?:^|\s)(?:[A-Za-z\d+/]{16,}={0,2}|[A-Za-z\d+/]+={1,2})$|^\s*[A-Za-z\d+/=]*$|Proc-Type:|DEK-Info:/;

/** Redacts the lines of logs as they arrive, including the secrets that a program writes over several lines. */
export class LogRedactor {
  /** By writer: how many more lines may belong to a private key. */
  readonly #keyLinesLeft = new Map<string, number>();
  /** By writer: its last line, if that named a secret. */
  readonly #names = new Map<string, string>();

  /** IP addresses stay, so that a reader can replace them by the names of instances. */
  redact(writer: string, text: string): string {
    if (this.#isInsideKey(writer, text)) return '[key]';
    const before = this.#names.get(writer);
    if (before !== undefined) this.#names.delete(writer);
    const name = nameLine.exec(text)?.[1];
    if (name !== undefined && isSecretSetting(name)) remember(this.#names, writer, text);
    if (before === undefined) return withoutLoggedSecrets(text);
    const both = withoutSecrets(`${before}\n${text}`);
    return both.slice(both.indexOf('\n') + 1);
  }

  /** Other lines may come in between, and an error may quote only the first line of a key. Those stay readable. */
  #isInsideKey(writer: string, text: string): boolean {
    const left = this.#keyLinesLeft.get(writer) ?? 0;
    if (text.includes('PRIVATE KEY')) {
      this.#keyLinesLeft.delete(writer);
      if (text.lastIndexOf('-----BEGIN ') > text.lastIndexOf('-----END '))
        remember(this.#keyLinesLeft, writer, keyLinesMax);
      return false;
    }
    if (left === 0) return false;
    if (left > 1) this.#keyLinesLeft.set(writer, left - 1);
    else this.#keyLinesLeft.delete(writer);
    return keyLine.test(text.slice(-200));
  }
}

function remember<Value>(byWriter: Map<string, Value>, writer: string, value: Value): void {
  if (byWriter.size >= writersMax) byWriter.delete(byWriter.keys().next().value ?? '');
  byWriter.set(writer, value);
}
