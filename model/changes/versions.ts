/** An engine adds such a revision to a version when a deploy keeps the image's name, as after a change of a setting. */
const revision = /\+[0-9a-f]{7}$/;

/** Whether two versions differ only in that revision. No image has such a name, so it is not shown to operators. */
export const isSameRelease = (from: string | null | undefined, to: string | null | undefined): boolean =>
  !!from && !!to && from !== to && from.replace(revision, '') === to.replace(revision, '');
