import type { LiveGroups } from '../model/command.ts';
import { t } from '../model/messages/language.ts';
import type { ChatBotOptions } from './bot-options.ts';

/** A group that cannot be read is left out, and grants nothing. */
export async function fetchChatGroupMembers({ port, userGroups }: ChatBotOptions): Promise<LiveGroups> {
  const read = await Promise.all(userGroups().map(async (id) => [id, await port.membersOf(id)] as const));
  return new Map(read.flatMap(([id, members]) => (members === null ? [] : [[id, members] as const])));
}

/** Null if all groups were read. Only Slack has any. */
export function unreadGroupsText({ platform, userGroups }: ChatBotOptions, read: LiveGroups): string | null {
  const unread = platform === 'slack' ? userGroups().filter((id) => !read.has(id)) : [];
  return unread.length === 0
    ? null
    : t`Slack did not list the members of ${unread.join(', ')}, so your role is unknown; try again`;
}
