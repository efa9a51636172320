/** What the agent observed around an incident, as `incident export` writes it. */
export interface IncidentRecording {
  readonly fromMs: number;
  readonly toMs: number;
  /** Observations that came too fast to be recorded. */
  readonly omitted: number;
  /** The file's content, in base64. */
  readonly content: string;
}
