import { EventSourceParserStream } from 'eventsource-parser/stream';
import type { InvestigationAnswer, InvestigationProgress } from '../model/investigation/investigation.ts';

/**
 * Reads the event stream of `/v1/ask` until the answer arrives.
 * @throws Error if the stream ends without an answer
 */
export async function readAskStream(
  response: Pick<Response, 'body'>,
  onProgress: (progress: InvestigationProgress) => void,
): Promise<InvestigationAnswer> {
  for await (const progress of readEventStream<InvestigationProgress>(response)) {
    onProgress(progress);
    if (progress.type === 'answer') return progress.answer;
  }
  throw new Error('the daemon closed the connection before it answered');
}

export async function* readEventStream<Event>(response: Pick<Response, 'body'>): AsyncGenerator<Event> {
  const events = response.body!.pipeThrough(new TextDecoderStream()).pipeThrough(new EventSourceParserStream());
  for await (const { data } of events) yield JSON.parse(data) as Event;
}
