/**
 * Loaded first by a replay's process, so that the agent meets each program as one that it has never heard of. In the query
 * of its URL, `generic` keeps the generic profiles, and `drafts` adds those of a folder, as their owner has confirmed them.
 */
import { readdirSync } from 'node:fs';
import type { Profile } from '../../../config/profile.ts';
import { builtInProfiles, readProfiles } from '../../../config/profile-files.ts';

const query = new URL(import.meta.url).searchParams;
const drafts = readProfiles(query.getAll('drafts').filter((folder) => readdirSync(folder).length > 0));
if (!drafts.ok) throw new Error(JSON.stringify(drafts.problems));
const kept = builtInProfiles().filter(({ generic }) => generic && query.has('generic'));
const confirmed = drafts.profiles.map((one) => ({ ...one, draft: one.draft && { ...one.draft, confirmed: true } }));
(builtInProfiles() as Profile[]).splice(0, Infinity, ...confirmed, ...kept);
