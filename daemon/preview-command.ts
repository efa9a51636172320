import type { Monitor } from '../agent/monitor/monitor.ts';
import { entityNamesBySource } from '../agent/monitor/subjects.ts';
import type { Actuator } from '../agent/ports.ts';
import type { PreviewCommand } from '../investigate/suggested-command.ts';
import { phrase } from '../model/messages/language.ts';
import { writtenRefusal } from '../model/refusals/written-text.ts';

const unavailable = phrase('no integration can check a command for {0}');

/** Lets the integration that has a command's container check it, for an answer of `ask`. */
export const commandPreviewer =
  (actuators: readonly Actuator[], monitor: () => Monitor | undefined): PreviewCommand =>
  (request) =>
    new Promise((resolve) => {
      const { target } = request;
      const seen = monitor();
      const names = seen && entityNamesBySource(seen, target);
      const actuator = actuators.find(({ name, previewWritten }) => previewWritten && names?.has(name));
      const id = actuator && names?.get(actuator.name)?.id;
      if (id) actuator.previewWritten!({ ...request, target: { ...target, id } }, resolve);
      else resolve(writtenRefusal('WRITTEN_UNAVAILABLE', unavailable, target.id));
    });
