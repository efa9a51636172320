/* A bare value with spaces has no marked end. These words tell it from the message that goes on after it. */

const faultWords =
  'errors?|err|fatal|warn|warning|fail(?:s|ed|ure)?|refused|rejected|denied|invalid|incorrect|mismatch(?:ed)?|missing|' +
  'required|expired|revoked|malformed|unknown|unbound|unset|unable|unexpected|unauthorized|unavailable|unreachable|' +
  'forbidden|timeout|timed|exceed(?:s|ed)|connection|connecting|authentication|permission|retry|retrying|aborted|' +
  "exception|cannot|can't|could|couldn't|must|does|doesn't|did|not|returned|because|already";
const linkingWords =
  'an?|the|this|is|was|are|has|and|or|but|to|for|from|in|on|at|of|by|with|via|while|when|after|using';

/** A word with which a program reports a fault. */
export const faultWord = new RegExp(`(?<![^ ])(?:${faultWords})(?![^ .,:;!])`, 'i');
export const linkingWord = new RegExp(`^ (?:${linkingWords})(?!\\S)`, 'i');
const lastLinkingWords = new RegExp(`(?:(?:^| )(?:${linkingWords}))+$`);

/** The next field, flag or remark, or the end of what surrounds the value. */
const wordsEnd =
  /[\r\n\t]| {2}| HTTP\/|\\{1,7}["nrt]|["`](?!\w)| ["'`]|'(?![\p{L}\d])|<\/|[;&|](?= |$|[\w. -]{1,40}=)|[}\]](?!\w)|%26|(?:,? |,)@?[\p{L}_][\p{L}\w.-]{0,40}(?: ?=|:(?!\d\d\b))| (?:[-–—/<[{|#]|\((?!\d+\)))/u;

/** The words with which `start` begins, up to the next field or the first word of an error message. */
export function leadingWords(start: string): string {
  const [end, fault] = [start.search(wordsEnd), start.search(faultWord)];
  const words = start.slice(0, Math.min(end < 0 ? start.length : end, fault < 0 ? start.length : fault));
  const unopened = words.includes('(') ? -1 : words.search(/\)(?!\w)/);
  const value = (unopened < 0 ? words : words.slice(0, unopened)).replace(/[ ,]+$/, '');
  return fault === words.length ? value.replace(lastLinkingWords, '') : value;
}
