/** JSON Schemas derived from TypeScript types by the compiler. `node tools/reference.ts` writes them. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { API, type Checker, SymbolFlags, type Type, TypeFlags } from 'typescript/sync';

const root = join(import.meta.dirname, '..');

/** Each output file, and the exported type that it describes. */
const sources = [
  { target: 'api/response-schemas.json', file: 'api/responses.ts', name: 'ApiResponseBodies' },
  { target: 'config/observation-schema.json', file: 'model/observation.ts', name: 'Observation' },
];

/** TypeScript name -> name in `$defs`, for a type that was renamed after its schema was published. */
const publishedNames: Record<string, string> = {
  ActiveFailurePrediction: 'ComingFailure',
  ActiveForecast: 'ComingForecast',
  AlertRuleFinding: 'AlertFinding',
  ApiInventoryView: 'InventoryView',
  BlockingLimit: 'Brake',
  CalibratedProbability: 'Chance',
  CandidateAction: 'Move',
  ClusterNode: 'Node',
  ConditionFix: 'Fix',
  CustomModelScore: 'ModelScore',
  DroppedTelemetry: 'LeftOut',
  EarlyWarning: 'Warning',
  EgressVolume: 'Egress',
  EngineCondition: 'Complaint',
  EngineLayout: 'Layout',
  EngineQueryResult: 'EngineAnswer',
  EntityIdentity: 'Identity',
  ExternalAlert: 'AlertTold',
  ExternalSilence: 'SilenceTold',
  FleetAgentView: 'Member',
  FutileRollbackReason: 'SameDefect',
  IncidentProbabilities: 'Chances',
  IncidentProximity: 'Nearness',
  InvestigationToolCall: 'Look',
  JobStages: 'Stages',
  LogsView: 'Logs',
  MetricSeries: 'Series',
  ModelContender: 'Contender',
  MuteView: 'Mute',
  NodeGroupControl: 'GroupControl',
  NodeGroupMember: 'GroupMember',
  NotificationDelivery: 'Delivery',
  ObservationRejectionReason: 'Refusal',
  PageView: 'Called',
  PendingStatus: 'Pending',
  PrecedingChange: 'ChangedBefore',
  ProcessExit: 'Exit',
  ProposalResponse: 'Proposed',
  RecordedQueryContext: 'Recording',
  RelatedAlert: 'AlertAbout',
  ReplicaGroupImpact: 'GroupImpact',
  ReportedChange: 'ChangeTold',
  RequiredApprover: 'Approver',
  RetrainingRequest: 'Retraining',
  SecurityHeartbeat: 'Heartbeat',
  SizingBasis: 'Basis',
  SourceContradiction: 'Contradiction',
  TeamDomain: 'Domain',
  ToolFact: 'Fact',
  TopologyEdge: 'Edge',
  TracePosition: 'PlaceInTrace',
  TrustLevel: 'Trust',
  Veto: 'Objection',
  VulnerabilityFeed: 'Feed',
};

type Schema = Record<string, unknown>;

/**
 * A loose JSON Schema for a `Statement`, which is a message code with its values. An exact schema is impractical,
 * because statements nest and every release adds codes.
 */
const statement: Schema = {
  type: 'object',
  properties: { code: { type: 'string' }, values: { type: 'object' } },
  required: ['code', 'values'],
};

/** The content of each schema file, by path relative to the project root. */
export function typeSchemas(): Record<string, string> {
  const api = new API({ cwd: root });
  try {
    const config = join(root, 'tsconfig.build.json');
    const { checker, program } = api.createSnapshot({ openProjects: [config] }).getConfiguredProject(config)!;
    return Object.fromEntries(
      sources.map(({ target, file, name }) => {
        const module = checker.getSymbolAtLocation(program.getSourceFile(join(root, file))!)!;
        const type = checker.getDeclaredTypeOfSymbol(checker.getMemberInModuleExports(module, name)!);
        return [target, new Converter(checker).document(type)];
      }),
    );
  } finally {
    api.close();
  }
}

/** Converts types to JSON Schema. Objects allow additional fields, and named types go to `$defs`. */
class Converter {
  readonly #checker: Checker;
  readonly #built = new Map<number, Schema>();
  readonly #defs = new Map<string, string>();

  constructor(checker: Checker) {
    this.#checker = checker;
  }

  /** Writes one line per definition, which is compact and gives small diffs. */
  document(type: Type): string {
    const top = JSON.stringify(type.isObjectType() ? this.#object(type) : this.#schema(type)).slice(0, -1);
    const defs = [...this.#defs.keys()].sort().map((name) => `"${name}":${this.#defs.get(name)}`);
    return `${top},\n"$defs":{\n${defs.join(',\n')}\n}}\n`;
  }

  #schema(type: Type, field = ''): Schema {
    const checker = this.#checker;
    if (type.isUnionType()) return this.#named(type, field, () => this.#union(type.getTypes(), field));
    if (type.flags & TypeFlags.BooleanLike) return { type: 'boolean', const: checker.typeToString(type) === 'true' };
    if (type.isLiteralType()) return { type: typeof type.value, const: type.value };
    if (type.flags & TypeFlags.StringLike) return { type: 'string' };
    if (type.isIntersectionType() && type.getTypes().some(({ flags }) => flags & TypeFlags.String))
      return { type: 'string' };
    if (type.flags & TypeFlags.NumberLike) return { type: 'number' };
    if (type.flags & TypeFlags.Null) return { type: 'null' };
    if (type.flags & (TypeFlags.Unknown | TypeFlags.Any)) return {};
    if (type.flags & (TypeFlags.Never | TypeFlags.Undefined)) return { not: {} };
    if (type.isTypeReference() && (checker.isArrayType(type) || checker.isTupleType(type))) {
      return { type: 'array', items: this.#union(checker.getTypeArguments(type), field) };
    }
    if (type.isObjectType() && this.#isStatement(type)) return statement;
    if (type.isObjectType() || type.isIntersectionType()) return this.#named(type, field, () => this.#object(type));
    throw new Error(`${checker.typeToString(type)} has no form in JSON`);
  }

  #isStatement(type: Type): boolean {
    return `${this.#checker.getPropertiesOfType(type).map(({ name }) => name)}` === 'code,values';
  }

  #union(types: readonly Type[], field: string): Schema {
    const all = types.filter(({ flags }) => !(flags & TypeFlags.Undefined)).map((type) => this.#schema(type, field));
    const literals = (type: string) => all.filter((one) => one.type === type && 'const' in one);
    const [strings, booleans] = [literals('string'), literals('boolean')];
    const merged = [
      ...(strings.length > 1 ? [{ type: 'string', enum: strings.map((one) => one.const).sort() }] : strings),
      ...(booleans.length > 1 ? [{ type: 'boolean' }] : booleans),
      ...all.filter((one) => !strings.includes(one) && !booleans.includes(one)),
    ];
    const forms = [...new Set(merged.map((one) => JSON.stringify(one)))].sort().map((text) => JSON.parse(text));
    return forms.length > 1 ? { anyOf: forms } : (forms[0] ?? { not: {} });
  }

  #object(type: Type): Schema {
    const checker = this.#checker;
    const fields = checker.getPropertiesOfType(type).map((field) => {
      const value = checker.getTypeOfSymbol(field)!;
      const forms = value.isUnionType() ? value.getTypes() : [value];
      const isOptional = field.flags & SymbolFlags.Optional || forms.some(({ flags }) => flags & TypeFlags.Undefined);
      return { name: field.name, isOptional, schema: this.#schema(value, field.name) };
    });
    const required = fields.filter(({ isOptional }) => !isOptional).map(({ name }) => name);
    const [index] = checker.getIndexInfosOfType(type);
    return {
      type: 'object',
      ...(fields.length > 0 && { properties: Object.fromEntries(fields.map(({ name, schema }) => [name, schema])) }),
      ...(required.length > 0 && { required }),
      ...(index && { additionalProperties: this.#schema(index.valueType, 'entry') }),
    };
  }

  /**
   * Adds a type's schema to `$defs` and returns a reference to it. A small anonymous type is returned inline instead. A
   * large anonymous type is named after the first field that uses it.
   */
  #named(type: Type, field: string, build: () => Schema): Schema {
    const known = this.#built.get(type.id);
    if (known !== undefined) return known;
    const [schema, own] = [build(), nameOf(type)];
    const text = JSON.stringify(schema);
    if (own === null && (text.length < 300 || (type.isUnionType() && 'anyOf' in schema))) return schema;
    const stem = own ?? field.charAt(0).toUpperCase() + field.slice(1);
    let name = [...this.#defs].find(([, other]) => other === text)?.[0] ?? stem;
    for (let number = 2; (this.#defs.get(name) ?? text) !== text; number++) name = `${stem}${number}`;
    this.#defs.set(name, text);
    this.#built.set(type.id, { $ref: `#/$defs/${name}` });
    return this.#built.get(type.id)!;
  }
}

/** The name of an interface or a non-generic type alias; otherwise null. */
function nameOf(type: Type): string | null {
  const alias = type.getAliasSymbol()?.name;
  if (alias !== undefined && type.getAliasTypeArguments().length === 0) return publishedNames[alias] ?? alias;
  const own = type.getSymbol()?.name;
  return own === undefined || own.startsWith('__') ? null : (publishedNames[own] ?? own);
}

export function writeTypeSchemas(): void {
  for (const [path, text] of Object.entries(typeSchemas())) writeFileSync(join(root, path), text);
}
