import { isDeepStrictEqual } from 'node:util';
import type { ActionAnswer } from '../../agent/ports.ts';
import { type Call, dryRun, hasStatus, ok, Refusal, read, refused, send, tell } from './call.ts';
import { groupOf, pathIn } from './collections.ts';
import type { Edit } from './edits.ts';
import { toPatch, unmet } from './fields.ts';
import { controllerOf, idOf } from './objects.ts';
import { type Owner, operatorOf, operators, ownerOf, ownerWords, placeIn } from './owners.ts';
import { valueIn } from './paths.ts';
import type { PullRequests } from './pull-requests.ts';

/** Makes an edit where it lasts: in the object, in that of its operator, or in the repository that owns either. */
export async function carryOut(call: Call, wanted: Edit, pullRequests: PullRequests): Promise<ActionAnswer> {
  const { edit, owner } = await whereItLasts(call, wanted);
  const what = `${edit.object.kind} ${idOf(edit.object)}`;
  if (edit.fields.length === 0) return ok(`${what} is already in the desired state`);
  if (owner === null) {
    await patch(call, edit);
    await tell(call, edit.object, edit.words);
    return ok(`${what}: ${edit.words}`);
  }
  try {
    const url = await pullRequests.open(call, edit, owner);
    await tell(call, edit.object, `Proposed in ${url}: ${edit.words}`);
    return ok(`${what}: proposed in ${url}`);
  } catch (error) {
    if (call.sent.isOpen) throw error;
    const whose = `${ownerWords[owner.kind]} ${owner.name} would revert a direct change, and ${(error as Error).message}`;
    return refused(`${whose}. The patch for ${what}: ${JSON.stringify(toPatch(edit.object, edit.fields))}`);
  }
}

/** Whether an edit was made, or proposed. */
export async function lookBack(call: Call, wanted: Edit, pullRequests: PullRequests): Promise<ActionAnswer> {
  const { edit, owner } = await whereItLasts(call, wanted);
  if (edit.fields.length === 0) return ok('the object is in the desired state');
  const url = owner && (await pullRequests.find(call, edit, owner));
  return url === null ? refused('the object is not in the desired state') : ok(`proposed in ${url}`);
}

/** What is left to do, on the topmost object of which it is known how; and who keeps that one from being changed. */
async function whereItLasts(call: Call, wanted: Edit): Promise<{ edit: Edit; owner: Owner | null }> {
  const { object, words, isPassing } = wanted;
  const edit = { ...wanted, fields: unmet(object, wanted.fields) };
  const above = controllerOf(object);
  // Whoever makes nodes leaves their cordon alone, and a stateful set the size of its claims.
  if (wanted.isDirect || object.kind === 'Node' || above?.kind === 'StatefulSet') return { edit, owner: null };
  if (above === undefined) return { edit, owner: isPassing && operatorOf(object) === null ? null : ownerOf(object) };
  const operator = operators.find(({ group, kind }) => group === groupOf(above.apiVersion) && kind === above.kind);
  const fields = edit.fields.flatMap(({ at, to }) => {
    const place = operator && placeIn(operator, at);
    return place ? { at: place, to } : [];
  });
  if (operator === undefined || fields.length < edit.fields.length) return { edit, owner: ownerOf(object) };
  const found = await read(
    call,
    pathIn(above.apiVersion, operator.plural, object.metadata.namespace ?? null, above.name),
  );
  if (found.object.metadata.uid !== above.uid)
    throw new Refusal(`${above.kind} ${above.name} was recreated, and no longer owns ${idOf(object)}`);
  return whereItLasts(call, { ...found, fields, words });
}

/** The status of an object changes all the time, above all while something is wrong with it. */
const triesMax = 20;

/** Holds only for the version that was read. Where just the status has moved on, it is tried again with the new one. */
async function patch(call: Call, { path, object, fields, subresource, isDirect }: Edit): Promise<void> {
  const declared = (one: Edit['object']) => [
    one.spec,
    one.metadata.uid,
    one.metadata.generation,
    ownerOf(one),
    isDirect && one.metadata.annotations,
    fields.map(({ at }) => valueIn(one, at)),
  ];
  const request = { method: 'PATCH', path: path + (subresource ?? '') } as const;
  await dryRun(call, { ...request, body: toPatch(object, fields) });
  let now = object;
  for (let tries = 1; ; tries += 1) {
    const bound = { op: 'replace', path: '/metadata/resourceVersion', value: now.metadata.resourceVersion };
    try {
      await send(call, { ...request, body: [bound, ...toPatch(now, fields)] });
      return;
    } catch (error) {
      if (!hasStatus(error, 409) || tries === triesMax) throw error;
      now = (await read(call, path)).object;
      if (!isDeepStrictEqual(declared(now), declared(object))) throw error;
    }
  }
}
