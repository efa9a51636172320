import type { NotificationMessage, Notifier } from '../agent/ports.ts';
import { escapeForDisplay } from '../model/text.ts';
import { deliveryFailureOf } from './failure.ts';
import { splitAtWrittenText, withoutWrittenText } from './written-text.ts';

/** A notification as a person reads it. The title and the text may quote telemetry, so they must never become markup. */
export interface PlainMessage {
  readonly kind: NonNullable<NotificationMessage['kind']>;
  readonly severity: NotificationMessage['severity'];
  /** One line. A page's title begins with its severity and the groups that it is for. */
  readonly title: string;
  readonly text: string;
  /** The incident in the web UI. It comes from the configuration, so it may be shown as a link. */
  readonly link: string | null;
  /** The text with a pointer in place of what the model wrote. */
  readonly shortText: string;
}

const titleLengthMax = 250;
/** A page must still say what fails. */
const summaryCharsMin = 300;
const gap = '\n[…]\n';

/**
 * A notifier for a service that only delivers messages, and has no alerts to open or close.
 * @param send makes one attempt, and returns the service's answer for the journal
 */
export function messageNotifier(
  name: string,
  send: (message: PlainMessage, note: NotificationMessage) => Promise<string>,
): Notifier {
  return {
    name,
    notify: (note, done) =>
      void send(plainMessageOf(note), note).then(
        (detail) => done(true, escapeForDisplay(detail, 300)),
        (error: Error) => done(false, escapeForDisplay(error.message, 300), deliveryFailureOf(error)),
      ),
  };
}

export function plainMessageOf(note: NotificationMessage): PlainMessage {
  const { kind = 'page', severity, to = [], link = null } = note;
  const groups = to.length === 0 ? '' : ` [${to.map(({ group }) => group).join(', ')}]`;
  const title = `${kind === 'page' ? `SEV${severity}${groups} ` : ''}${note.title}`
    .replace(/\s+/g, ' ')
    // Mail clients and ntfy would decode `=?UTF-8?B?...?=` (RFC 2047) into text that nothing here has checked.
    .replaceAll('=?', '= ?');
  const lines = note.text.replaceAll('\t', '  ').split(/\r?\n/);
  // The text may end with the link, for receivers that show only text. Here the link has its own place.
  if (link !== null && lines.at(-1)?.endsWith(link)) lines.pop();
  const text = lines.map((line) => escapeForDisplay(line, Infinity)).join('\n');
  // Some services reject a message without text, or replace it with a word of their own.
  const shown = text.trim().toWellFormed() || '-';
  return {
    kind,
    severity,
    title: escapeForDisplay(escapeForDisplay(title, Infinity), titleLengthMax).toWellFormed(),
    text: shown,
    shortText: withoutWrittenText({ ...note, text: shown }),
    link,
  };
}

/**
 * Renders a message with as much of its text as a service accepts. The middle is left out, because a page begins with
 * what fails and ends with what to do. What the model wrote is never cut: it stays whole with all that follows it, or goes.
 */
export function renderToFit<Payload>(
  message: PlainMessage,
  render: (message: PlainMessage) => Payload,
  fits: (payload: Payload) => boolean,
): Payload {
  const whole = render(message);
  if (fits(whole)) return whole;
  const [before, written] = splitAtWrittenText(message.text);
  const withWritten = (part: PlainMessage) => render({ ...part, text: `${part.text}\n${written}` });
  const keepsWritten =
    written !== '' && fits(withWritten({ ...message, text: before.slice(0, summaryCharsMin) + gap }));
  return keepsWritten
    ? withoutMiddle({ ...message, text: before }, withWritten, fits)
    : withoutMiddle({ ...message, text: message.shortText }, render, fits);
}

function withoutMiddle<Payload>(
  message: PlainMessage,
  render: (message: PlainMessage) => Payload,
  fits: (payload: Payload) => boolean,
): Payload {
  const whole = render(message);
  if (fits(whole)) return whole;
  const characters = [...message.text];
  const keeping = (count: number) => {
    const tail = Math.floor(count / 3);
    const parts = [characters.slice(0, count - tail), characters.slice(characters.length - tail)];
    return render({ ...message, text: parts.map((part) => part.join('')).join(gap) });
  };
  let [fitting, tooMany] = [0, characters.length];
  while (tooMany - fitting > 1) {
    const count = Math.floor((fitting + tooMany) / 2);
    if (fits(keeping(count))) fitting = count;
    else tooMany = count;
  }
  return keeping(fitting);
}
