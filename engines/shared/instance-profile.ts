import { networkInterfaces } from 'node:os';
import { roleWords, wordsIn } from '../../model/cluster/known-programs.ts';
import type { InstanceProfile } from '../../model/cluster/membership.ts';
import { isSecretSetting } from '../../model/secrets/names.ts';
import { withoutSecrets } from '../../model/secrets/secret-patterns.ts';

/*
 * Functions that Docker and Kubernetes use to describe a container, so that it can be matched to the engine process
 * (such as a broker) that runs in it.
 */

/** The local addresses and host names of the agent's machine. */
export function localAddresses(): string[] {
  const own = Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address));
  return ['localhost', '127.0.0.1', '127.0.1.1', '::1', ...own];
}

/** An image's name without registry, path, tag or digest: `app` for `registry:5000/team/app:2@sha256:...`. */
export const containerImageBaseName = (image: string): string => image.replace(/@.*/, '').replace(/^.*\/|:[^/]*$/g, '');

const mainClass = /^([a-z]\w*\.)+[A-Z]\w*$/;
const scriptOrJar = /^[\w./-]+\.(sh|jar)$/;

/** Programs that run the rest of their command line, with how many operands come first, such as a user. */
const wrapperOperands = new Map([
  ...'dumb-init tini tini-static docker-init catatonit env exec nohup setsid'
    .split(' ')
    .map((name) => [name, 0] as const),
  ...'gosu su-exec setuidgid s6-setuidgid'.split(' ').map((name) => [name, 1] as const),
]);
const entrypoint = /entrypoint[\w.-]*$|^wait-for[\w.-]*$/i;
const shell = /^(ba|a|da|z)?sh$/;
const assignment = /^\w+=/;
const baseNameOf = (word: string): string => word.replace(/^.*\//, '');

/** The command that a wrapper, an entrypoint script or a shell runs; empty for any other program. */
function wrappedCommand([first = '', ...rest]: readonly string[]): readonly string[] {
  const name = baseNameOf(first);
  if (shell.test(name)) {
    const [flags = '', script = ''] = rest;
    if (!/^-[a-z]*c$/.test(flags)) return entrypoint.test(flags) ? rest : [];
    const words = script.match(/[;&|\n]+|(?:"[^"]*"|'[^']*'|[^\s;&|])+/g) ?? [];
    // Earlier commands only prepare.
    const last = words.slice(words.findLastIndex((word, i) => /^[;&|\n]/.test(word) && i < words.length - 1) + 1);
    return wrappedCommand(['env', ...last]);
  }
  const operands = wrapperOperands.get(name);
  if (operands === undefined && !entrypoint.test(name)) return [];
  if (rest.includes('--') && /init|tini|^wait-for/.test(name)) return rest.slice(rest.indexOf('--') + 1);
  // An option ends the search, since what follows it may be its value.
  const start = rest.findIndex((word, i) => i >= (operands ?? 0) && word !== '--' && !assignment.test(word));
  return start < 0 ? [] : rest.slice(start);
}

function programsBehindWrappers(command: readonly string[]): string[] {
  const programs: string[] = [];
  for (let rest = wrappedCommand(command); /^[\w./][\w./-]*$/.test(rest[0] ?? ''); rest = wrappedCommand(rest))
    programs.push(rest[0] ?? '');
  return programs.filter((name) => name !== 'exec');
}

/** Executables, scripts and Java main classes of a command line, also within a shell script or behind a wrapper. */
export function programsInCommand(command: readonly string[]): string[] {
  const tokens = command.flatMap((one) => one.split(/[\s;&|'"]+/));
  const isProgram = (word: string, i: number) =>
    i === 0 ||
    tokens[i - 1] === 'exec' ||
    /^[\w./-]*\/s?bin\//.test(word) ||
    mainClass.test(word) ||
    scriptOrJar.test(word);
  return [...new Set([...tokens.filter(isProgram), ...programsBehindWrappers(command)].map(baseNameOf))];
}

/** @param settings arguments and the values of variables */
export const setsHeapSize = (settings: readonly string[]): boolean =>
  settings.some((text) => /-Xmx|-XX:MaxHeapSize=|--max[-_]old[-_]space[-_]size[= ]/.test(text));

/**
 * The flags and `NAME=value` variables that are set to a number up to 999. Longer numbers may be secrets.
 * Of a pair such as `10,3` or `5:16`, the greater counts.
 */
export function countsIn(command: readonly string[], variables: readonly string[]): Pick<InstanceProfile, 'counts'> {
  const flag = /(?<=^|\s)(--[a-z][\w-]{0,40}(?=[= ])|-[a-z])[= ]?(\d{1,3})(?:[,:](\d{1,3}))?(?=$|[\s;'"])/gi;
  const found = [
    ...variables.flatMap((text) => [...text.matchAll(/^(\w{1,60})=(\d{1,3})$/g)]),
    ...command.join(' ').matchAll(flag),
  ].flatMap(([, name = '', first, second = 0]) =>
    isSecretSetting(name) ? [] : [[name, Math.max(Number(first), Number(second))] as const],
  );
  return found.length === 0 ? {} : { counts: Object.fromEntries(found) };
}

/** Only a plain word that follows no flag is kept, since any other may be a secret. */
export function switchesIn(command: readonly string[]): Pick<InstanceProfile, 'switches'> {
  const words = command.flatMap((argument) => argument.split(/[\s;&|'"]+/));
  // A passphrase consists of plain words.
  const shown = new Set(command.flatMap((argument) => withoutSecrets(argument).split(/[\s;&|'"]+/)));
  const isFlag = (word = '') => /^(-[A-Za-z]|--[a-z][a-z-]{1,40})$/.test(word);
  const isValue = (i: number) => isFlag(words[i - 1]) || isSecretSetting(words[i - 1] ?? '');
  const switches = words.filter(
    (word, i) => isFlag(word) || (i > 0 && /^[a-z]{2,12}$/.test(word) && !isValue(i) && shown.has(word)),
  );
  switches.push(...words.flatMap((word, i) => (isFlag(word) && words[i + 1] === 'yes' ? `${word}=yes` : [])));
  // Of a longer subcommand or a script, such as `schedule:work` or `cron.py`, only a scheduler's word is kept.
  const named = words.filter((word, i) => /^[a-z./][a-z_:./-]*$/.test(word) && !isValue(i));
  switches.push(...named.flatMap((word) => wordsIn(baseNameOf(word))).filter((word) => roleWords.scheduler.test(word)));
  return switches.length === 0 ? {} : { switches: [...new Set(switches)] };
}

const queueSetting = /^-[qQ]$|(queue|topic|tube|function)s?([-_]names?)?$/i;
const outgoing = /out|result|dest|target|publish|produc|next|reply|dead|dlq|error/i;

/** The values of flags and `NAME=value` variables such as `-Q` and `INPUT_QUEUE`. */
export function queuesIn(command: readonly string[], variables: readonly string[]): Pick<InstanceProfile, 'queues'> {
  const queues = [
    ...variables.flatMap((text) => [...text.matchAll(/^(\w{1,60})=([\w.,-]{1,200})$/g)]),
    ...command.join(' ').matchAll(/(?<=^|\s)(-[\w-]{1,40})[= ](\w[\w.,-]{0,200})(?=$|[\s;'"])/g),
  ].flatMap(([, name = '', value = '']) =>
    queueSetting.test(name) && !outgoing.test(name) && !isSecretSetting(name) ? value.split(',') : [],
  );
  return queues.length === 0 ? {} : { queues: [...new Set(queues)] };
}

const addressSetting = /(URL|URI|DSN|HOST|ADDR|ADDRESS|ENDPOINT|SERVER)S?$/i;
/** Lists of callers, the program's own address, and where a base image was downloaded from. */
const notCalled =
  /NO_PROXY|ALLOWED|ORIGIN|LISTEN|BIND|ADVERTI|PUBLIC|REDIRECT|VIRTUAL|DOWNLOAD|WEBHOOK|PASS|SECRET|TOKEN|^HOST$/i;
/** An `@` after what looks like the host means that the host may be a part of a password. */
const urlHost = /^[a-z][a-z\d+:]*:\/\/(?:[^@/]*@)?([a-z][\w.-]{0,100}(?::\d{2,5})?)(?:[/?][^@]*)?$/i;
const bareHost = /^([a-z][\w.-]{0,100}(?::\d{2,5}|\.[a-z]{2,}))$/i;
const archive = /\.(gz|xz|bz2|tgz|zip|asc|py|sh|jar|deb|rpm)$/;
const calledHostsMax = 12;

/** The host names, with their ports, in variables that are named as addresses. Nothing else of a value is kept. */
export function calledHostsIn(variables: readonly string[]): Pick<InstanceProfile, 'calledHosts'> {
  const hosts = variables.flatMap((text) => {
    const [, name = '', value = ''] = /^(\w{1,60})=(.{1,500})$/.exec(text) ?? [];
    if (!addressSetting.test(name) || notCalled.test(name) || archive.test(value)) return [];
    const host = (urlHost.exec(value) ?? bareHost.exec(value))?.[1]?.toLowerCase();
    return host === undefined || host.startsWith('localhost') ? [] : host;
  });
  return hosts.length === 0 ? {} : { calledHosts: [...new Set(hosts)].slice(0, calledHostsMax) };
}

/** A bind address; null for a wildcard address. */
export const specificBindAddress = (address: string | undefined): string | null =>
  !address || address === '0.0.0.0' || address === '::' ? null : address;
