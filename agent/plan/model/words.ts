import { sanitizeLlmText } from '../../../model/investigation/reply-json.ts';
import { redactText } from '../../knowledge/redact.ts';

const displayedCharsMax = 800;

/** A log line can make a model repeat a command, and a reader might paste it. */
const command =
  /\b(?:(?:kubectl|systemctl|sudo)\s+[\w-]|(?:curl|wget)\s+(?:-|\S*[./[]\w)|rm\s+[-/]|(?:ba)?sh\s+-c|(?:docker|helm)\s+(?:exec|run|rm|compose|install|upgrade|uninstall)\b|homeostat\s+(?:approve|override|resume|release)\b).*?(?=`|\.\s|$)/g;
/** The address of a service is often the cause itself, and so is its scheme. Written with `[:]`, it is no link. */
const schemeOfService =
  /\b([a-z][a-z0-9+]*):\/\/(?=[\w-]+(?:(?:\.[\w-]+)*\.(?:svc|local))?(?::\d+)?\.?(?:[/\s;,'"`)]|$))/gi;

/** The model's text without secrets, links and commands. */
export function displayable(text: string): string {
  const plain = sanitizeLlmText(redactText(text.slice(0, 4 * displayedCharsMax)).replace(schemeOfService, '$1[:]//'));
  return plain.replace(command, '[command]').slice(0, displayedCharsMax);
}
