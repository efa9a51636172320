const host = String.raw`([a-z\d][\w.-]*)`;
const hostPatterns = [
  String.raw`\b(?!file:|unix:)[a-z][a-z\d+]*://(?:[^\s/@]*@)?${host}`,
  `/dev/(?:tcp|udp)/${host}`,
  String.raw`(?:--(?:host|hostname|server|bootstrap-server|broker)[= ]|\b\w*host=)["']?${host}`,
  String.raw`\b(?:psql|pg_\w+|mysql\w*|mariadb[\w-]*|\w+-cli) (?:[^;|&]* )?-h ?["']?${host}`,
  // The first operand of a network client, if only switches precede it.
  String.raw`(?:^|[;|&(] ?|-c |exec )(?:nc|ncat|telnet|ssh|ping|dig|nslookup|curl|wget)(?: -[a-z]+| -[a-z] ?\d+)* ["']?([a-z][\w.-]*)(?=[ /"']|:\d|$)(?<!-[a-z]*[abcdhotux] ["']?[\w.-]+)`,
].map((source) => new RegExp(source, 'gi'));

/** A name with a port, or under a common top-level domain. Files and the columns of a table can look the same. */
const hostShapes = [
  String.raw`(?<![\w./$%{-])([a-z][\w-]*(?:\.[\w-]+)+):\d{2,5}\b`,
  String.raw`(?<![\w./$-])((?:[a-z\d-]+\.)+(?:com|net|org|io|dev|app|xyz|ru|cn|internal|example))(?![\w.(=-])`,
].map((source) => new RegExp(source, 'gi'));

/** The text before an operand of a program that only handles files, or before the target of a redirection. */
const beforeFile =
  /(?:(?:^|[;|&(]|\s-c)\s*["']?(?:rm|mv|cp|ln|ls|cat|head|tail|touch|stat|test|du|wc|diff|find|mkdir|rmdir|chmod|chown|truncate|gzip|gunzip)\s[^;|&(`]*|[<>]\s*)$/;
/** The text before a name in a SQL statement, as opposed to a string in it. */
const beforeColumn = /\b(?:select|update|delete from|insert into|alter|truncate|reindex|vacuum)\s[^;|&]*(?<!['@])$/i;

function hostsIn(text: string): string[] {
  const isOtherName = ({ index, 1: name = '' }: RegExpExecArray) =>
    beforeFile.test(text.slice(0, index)) || (name.split('.').length === 2 && beforeColumn.test(text.slice(0, index)));
  return [
    ...hostPatterns.flatMap((pattern) => [...text.matchAll(pattern)]),
    ...hostShapes.flatMap((pattern) => [...text.matchAll(pattern)]).filter((match) => !isOtherName(match)),
  ].map(([, name = '']) => name.toLowerCase().replace(/\.$/, ''));
}

/**
 * The words that may be hosts, in lower case.
 * @param texts the application's settings and the names of its services, and never logs, which outsiders can write to
 */
export const knownWordsIn = (texts: readonly string[]): Set<string> =>
  new Set(texts.flatMap((text) => text.toLowerCase().match(/\w[\w.-]*\w|\w/g) ?? []));

/** The first host that a command or a setting names and the application does not. */
export const unknownHostIn = (text: string, knownWords: ReadonlySet<string>): string | undefined =>
  hostsIn(text).find((name) => !/^(localhost|127(\.\d+){3}|0\.0\.0\.0)$/.test(name) && !knownWords.has(name));
