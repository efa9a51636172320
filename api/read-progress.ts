import { EventSourceParserStream } from 'eventsource-parser/stream';
import type { Answer, Progress } from '../model/answer.ts';

/** Follows what `/v1/ask` streams. @throws Error where it ends without an answer */
export async function readProgress(response: Response, tell: (progress: Progress) => void): Promise<Answer> {
  const events = response.body!.pipeThrough(new TextDecoderStream()).pipeThrough(new EventSourceParserStream());
  for await (const { data } of events) {
    const progress = JSON.parse(data) as Progress;
    tell(progress);
    if (progress.type === 'answer') return progress.answer;
  }
  throw new Error('the daemon closed the connection before it answered');
}
