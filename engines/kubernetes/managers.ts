/** Programs of people, as the API server notes them beside the fields that they set. */
export const toolsOfPeople = /^(kubectl|k9s|lens|headlamp|oc|curl|Mozilla)/i;
/** The agent's own name as the field manager of what it changes. */
export const ownName = 'homeostat';
