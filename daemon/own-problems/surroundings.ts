import { existsSync } from 'node:fs';
import type { ServedCertificate } from '../../api/tls-files.ts';
import { readApiTokenFile } from '../../api/tokens.ts';
import { stateFiles } from '../../config/state-files.ts';
import { phrase, t, translated } from '../../model/messages/language.ts';
import { dayMs } from '../../model/time.ts';
import type { LeadershipOptions } from '../daemon-options.ts';
import { diskSpaceOf, isDiskLow, mebibytesOf } from './disk-space.ts';
import { repeat } from './repeat.ts';

const checkIntervalMs = 5_000;
/** How long `status` mentions that the models were lost, in ms. */
const modelsNoticeMs = dayMs;

type Options = Pick<LeadershipOptions, 'config' | 'logger' | 'time' | 'trouble'>;

/** Checks the token file, the TLS certificate and the free disk space, and serves a renewed certificate. */
export class SurroundingsWatcher {
  readonly stop: () => void;
  readonly #options: Options;
  readonly #reloadTls: () => ServedCertificate | null;
  /** What the last check found broken. A file that is just being replaced is no problem. */
  #wasBroken = { tokens: false, tls: false };

  constructor(options: Options, reloadTls: () => ServedCertificate | null) {
    this.#options = options;
    this.#reloadTls = reloadTls;
    this.stop = repeat(options.time, checkIntervalMs, () => this.check());
  }

  /** @returns whether the files of each kind are usable; `certificate` is absent without TLS */
  check(): { readonly tokens: boolean; readonly certificate?: boolean } {
    const served = this.#reloadTls();
    if (served !== null) this.#checkCertificate(served);
    const tokens = this.#checkTokens();
    this.#checkDisk();
    this.#endModelsNotice();
    this.#wasBroken = { tokens: !tokens, tls: served?.problem != null };
    return { tokens, ...(served && { certificate: served.problem === null }) };
  }

  #checkTokens(): boolean {
    const { config, trouble } = this.#options;
    const read = readApiTokenFile(config.stateDir);
    if (read.ok) trouble.clear('tokens');
    else if (this.#wasBroken.tokens) {
      const { code, where, message } = read.problem;
      void trouble.report('tokens', {
        code,
        localizedMessage: () =>
          t`every API token is rejected, so alerts and commands do not arrive: ${where}: ${translated(message)}`,
        wayOut: phrase('repair or restore that file, with mode 600; no restart is needed'),
      });
    }
    return read.ok;
  }

  #checkCertificate({ validFromMs, validToMs, isNew, problem }: ServedCertificate): void {
    const { config, logger, time, trouble } = this.#options;
    const [file, until] = [config.api.tls!.certFile, new Date(validToMs).toISOString()];
    if (isNew) logger.info({ file, until }, 'TLS certificate reloaded');
    const leftMs = validToMs - time.clock.nowMs();
    const wayOut = phrase('put a valid certificate and its key in the files of api.tls; no restart is needed');
    const validity = { wayOut, localizedMessage: () => t`the TLS certificate ${file} is not valid after ${until}` };
    if (leftMs <= 0) void trouble.report('certificate-expired', { ...validity, code: 'TLS_EXPIRED' });
    else trouble.clear('certificate-expired');
    if (problem !== null && this.#wasBroken.tls) {
      const localizedMessage = () =>
        t`the TLS files cannot be loaded (${problem}); the last certificate is served, and is valid until ${until}`;
      void trouble.report('certificate', { code: 'TLS_INVALID', localizedMessage, wayOut });
    } else if (leftMs > 0 && leftMs < Math.min(14 * dayMs, (validToMs - validFromMs) / 10)) {
      // Automatic renewals, also of short-lived certificates, come before the last tenth.
      void trouble.report('certificate', { ...validity, code: 'TLS_EXPIRING' });
    } else trouble.clear('certificate');
  }

  #checkDisk(): void {
    const { config, trouble } = this.#options;
    const space = diskSpaceOf(config.stateDir);
    if (space === null) return;
    const [free, total] = [mebibytesOf(space.freeBytes), mebibytesOf(space.totalBytes)];
    if (!isDiskLow(space, trouble.has('disk'))) trouble.clear('disk');
    else
      void trouble.report('disk', {
        code: 'DISK_LOW',
        localizedMessage: () =>
          t`the disk of ${config.stateDir} has ${free} of ${total} MiB free, and the agent cannot act once it is full`,
        wayOut: phrase('free space, enlarge the volume, or set audit.keep'),
      });
  }

  #endModelsNotice(): void {
    const { config, time, trouble } = this.#options;
    const notice = trouble.problems().find(({ key }) => key === 'models');
    if (notice === undefined) return;
    const isOld = time.clock.nowMs() - notice.sinceMs > modelsNoticeMs;
    if (isOld || !existsSync(`${stateFiles(config.stateDir).models}.damaged`)) trouble.clear('models');
  }
}
