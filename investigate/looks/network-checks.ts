import { isIP } from 'node:net';
import { t } from '../../model/messages/language.ts';
import { type LookTarget, linesOf, rowsOf, shell } from './look-target.ts';

/*
 * Each script checks all of its arguments side by side, so that a few dead addresses do not use up the time limit. It
 * waits for every child, because PostgreSQL as process 1 takes an orphan that was killed for a crash.
 */

/** BusyBox has no `getent`, and its `nslookup` ignores /etc/hosts and applies the search domains only to some names. */
const resolving = String.raw`command -v timeout >/dev/null || { echo 'missing timeout'; exit; }
if command -v getent >/dev/null; then
  resolve() { timeout 6 getent ahosts "$1" || { [ $? -lt 3 ] && timeout 3 getent hosts "$1"; }; }
elif command -v nslookup >/dev/null; then
  resolve() {
    sed 's/#.*//; s/$/ /' /etc/hosts | tr '\t' ' ' | grep -iF " $1 " && return
    for suffix in '' $(sed -n 's/^search//p' /etc/resolv.conf | sed 's/ \([^ ]\)/ .\1/g' | cut -d ' ' -f 1-4); do
      timeout 2 nslookup "$1$suffix" | sed -n '/^Name:/,$s/^Address[ 0-9]*:[[:space:]]*//p' | grep . && return
    done
  }
else echo 'missing getent or nslookup'; exit; fi
for name; do
  echo "resolved $name $(resolve "$name" 2>/dev/null | cut -d ' ' -f 1 | uniq | head -n 16 | tr '\n\t' '  ')" &
done; wait`;

/** The `nc` of BusyBox may lack `-z`, and that of OpenBSD lacks `-e`. Neither sends any data. */
const connecting = String.raw`command -v timeout >/dev/null || { echo 'missing timeout'; exit; }
if command -v bash >/dev/null; then connect() { timeout 3 bash -c ': </dev/tcp/$0/$1' "$1" "$2"; }
elif ! command -v nc >/dev/null; then echo 'missing bash or nc'; exit
elif nc -h 2>&1 | grep -q '[[:space:]]-z'; then connect() { timeout 3 nc -vz "$1" "$2"; }
else connect() { timeout 3 nc "$1" "$2" -e true; }; fi
while [ $# -gt 1 ]; do
  { said=$(connect "$1" "$2" 2>&1 </dev/null); echo "connected $1 $2 $? $(echo "$said" | tr '\n' ' ')"; } &
  shift 2
done; wait`;

async function rowsOfCheck(target: LookTarget, script: string, args: readonly string[], row: RegExp) {
  if (args.length === 0) return [];
  const lines = await linesOf(target, shell(script, ...args), /^(resolved|connected|missing) /);
  const [missing] = rowsOf(lines, /^missing (.+)/).flat();
  if (missing !== undefined) throw new Error(t`the image has no ${missing}`);
  return rowsOf(lines, row);
}

/** The IP addresses of each name as the container resolves it, IPv4 first. A name that does not resolve has none. */
export async function resolveNames(target: LookTarget, hosts: readonly string[]): Promise<Map<string, string[]>> {
  const names = [...new Set(hosts)].filter((host) => /^\w[\w.-]*$/.test(host) && !isIP(host));
  const rows = await rowsOfCheck(target, resolving, names, /^resolved (\S+) ?(.*)/);
  return new Map(
    rows.map(([name = '', found = '']) => [
      name,
      found
        .split(' ')
        .filter(isIP)
        .sort((a, b) => isIP(a) - isIP(b)),
    ]),
  );
}

export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

export const endpointKey = ({ address, port }: Endpoint): string => `${address} ${port}`;

/** Only these words show a failed connection. Any other error is a failure of the check itself. */
const failure = /connection refused|no route to host|network is unreachable|host is unreachable|timed out/i;
const timeoutCodes = ['124', '143'];

/** By `endpointKey`: null if the TCP connection opened, or else why not. An endpoint without a result is left out. */
export async function tryConnections(
  target: LookTarget,
  endpoints: readonly Endpoint[],
): Promise<Map<string, string | null>> {
  const args = endpoints.flatMap(({ address, port }) => [address, `${port}`]);
  const rows = await rowsOfCheck(target, connecting, args, /^connected (\S+ \d+) (\d+) ?(.*)/);
  return new Map(
    rows.flatMap(([key = '', code = '', said = '']): [string, string | null][] => {
      if (code === '0') return [[key, null]];
      const why = timeoutCodes.includes(code) ? 'no answer within 3 s' : failure.exec(said)?.[0].toLowerCase();
      return why ? [[key, why]] : [];
    }),
  );
}
