import type { InstanceProfile } from '../../model/cluster/membership.ts';

/** A query may hold a secret, and these flags send something other than a plain GET. */
const ownAddress = /\bhttp:\/\/(?:localhost|127\.0\.0\.1)(?::(\d+))?(\/[\w./-]*)?(?=$|[\s'";|&])/;
const otherRequest = /\s(-[a-zA-Z]*[XdFIT]|--(request|data|form|json|head|method|post|spider))/;

/** What a container's health check requests of the container itself. */
export function httpCheckOf(test: readonly string[]): Pick<InstanceProfile, 'hasHttpCheck' | 'httpCheck'> {
  const whole = test.join(' ');
  if (!/https?:\/\/|\b(curl|wget)\b/.test(whole)) return {};
  const [, byCurl, byWget] = plainGet.exec(firstCommandOf(test).join(' ')) ?? [];
  const sent = ownAddress.exec(byCurl ?? byWget ?? '');
  const [url, port = 80, path = '/'] = sent ?? (otherRequest.test(whole) ? null : ownAddress.exec(whole)) ?? [];
  if (url === undefined) return { hasHttpCheck: true };
  return { hasHttpCheck: true, httpCheck: { port: Number(port), path, ...(!sent && { isUncertain: true }) } };
}

/** The options that change neither the request nor whether it is sent. */
const curlOption = String.raw`-[fsSLkvqig46]+|(?:-[fsSLkv]*[om] ?|--(?:output|max-time|connect-timeout|retry) )\S+|--(?:fail|fail-with-body|silent|show-error|location|insecure)`;
const wgetOption = String.raw`-[qS46]+|-nv|(?:-[qS]*[OTt] ?|--(?:output-document|timeout|tries)[= ])\S+|--(?:quiet|no-verbose|no-check-certificate)`;
const getBy = (program: string, option: string) =>
  String.raw`${program}(?: (?:${option}))* (http://\S+)(?: (?:${option}))*`;
const plainGet = new RegExp(
  String.raw`^(?:exec )?(?:timeout \d+s? )?(?:[\w/]*/)?(?:busybox )?(?:${getBy('curl', curlOption)}|${getBy('wget', wgetOption)})$`,
);

const redirection = /(?:\s[\d&])?>>? ?(?:&\d|[\w/.-]+)/g;
/** It does not match a command with an expansion, whose words are unknown. */
const leadingCommand = /^\s*((?:[^'"|&;#\n`$()<>\\]|'[^']*'|"[^"$`\\]*")*)(?:$|[|&;\n]|(?<=\s)#)/;

/** The words of the one command that runs in every check. Any later one may depend on it. */
function firstCommandOf([form, ...argv]: readonly string[]): readonly string[] {
  const isShell = /^(?:[\w/]*\/)?(?:ba|da|a)?sh -e?c$/.test(argv.slice(0, 2).join(' '));
  const script = form === 'CMD-SHELL' ? argv[0] : isShell ? argv[2] : undefined;
  const command = leadingCommand.exec(script?.replace(redirection, '') ?? '')?.[1] ?? '';
  const words = script === undefined ? argv : (command.match(/(?:[^\s'"]|'[^']*'|"[^"]*")+/g) ?? []);
  // Each must stay one word of the joined line.
  return words.map((word) => word.replace(/['"]/g, '').replace(/\s/g, '_'));
}
