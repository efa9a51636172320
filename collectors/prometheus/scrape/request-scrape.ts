import type { IntegrationContext } from '../../../agent/integration.ts';
import { t } from '../../../model/messages/language.ts';
import { fetchHttpText, type HttpAccess, type HttpFailure } from '../../../net/fetch-text.ts';

export interface ScrapeAccess {
  readonly access: HttpAccess;
  readonly isStopped?: IntegrationContext['isStopped'];
}

/** `isUnsent` marks a request that the emergency stop held back, which says nothing about its target. */
export type ScrapeFailure = HttpFailure & { readonly isUnsent?: true };

/** The only request that the agent sends to an application's metrics endpoint. */
export async function requestScrape(
  { access, isStopped }: ScrapeAccess,
  url: string,
  request: Parameters<typeof fetchHttpText>[2],
): Promise<Extract<Awaited<ReturnType<typeof fetchHttpText>>, { ok: true }> | ScrapeFailure> {
  if (isStopped?.())
    return { ok: false, isUnsent: true, why: t`nothing is scraped under the emergency stop`, fix: 'homeostat resume' };
  const response = await fetchHttpText(url, access, request);
  if (!response.ok || response.statusCode === 200) return response;
  return {
    ok: false,
    why: t`its metrics endpoint returns ${response.statusCode}`,
    fix: t`correct its address in \`scrape\``,
  };
}
