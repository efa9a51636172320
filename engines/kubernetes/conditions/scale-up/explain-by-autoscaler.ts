import { phrase } from '../../../../model/messages/language.ts';
import { templated } from '../../../../model/statement.ts';
import { objectRefOf } from '../../objects.ts';
import { fieldEvidenceLine, type KubeCause, kubectlDescribeFix, sanitizeKubeMessage } from '../cause.ts';
import { formatKubeStatusCondition } from '../statuses.ts';
import type { DiagnosisSubject } from '../subject.ts';
import { podScaleUpOf } from './pod-scale-up.ts';

/** Refusals that concern a group which may well suit the pod. */
const groupCannotGrow =
  /exceed.* limits|limits? .*(reached|exceeded|exhausted)|max .*reached|backoff|not ready|quota|out of resources/i;

/** Where an autoscaler has a node group for the pod, its constraints are right, however they compare with the present nodes. */
export function explainByNodeAutoscaler(subject: DiagnosisSubject, cause: KubeCause): KubeCause {
  const scaleUp = podScaleUpOf(subject.graph, subject.workload, subject.pod!);
  if (scaleUp === null) return cause;
  const { state, detail, machine } = scaleUp;
  const object = machine ? objectRefOf(machine.kind, machine.node) : objectRefOf('Pod', subject.pod!);
  const fixOf = (text: string) => ({ ...kubectlDescribeFix(object), text: templated(text) });
  // A refusal lists every group, so a limit in it does not outweigh a fault that is shown elsewhere in the pod.
  const isShownWrong = cause.fix?.change?.isShownWrong && !cause.fix.change.path.includes('nodeSelector');
  if (state === 'refused')
    return {
      ...cause,
      evidence: [templated(phrase('The node autoscaler reports: {0}'), sanitizeKubeMessage(detail)), ...cause.evidence],
      ...(!isShownWrong &&
        groupCannotGrow.test(detail) && {
          fix: fixOf(phrase('Check the limits, quota and health of the node group that the pod is meant for')),
        }),
    };
  const steps = machine?.step ? [fieldEvidenceLine(object, 'status', formatKubeStatusCondition(machine.step))] : [];
  return {
    ...cause,
    summary: templated(phrase('{0} still waits for the node that was ordered for it: {1}'), subject.name, detail),
    field: undefined,
    evidence: [...steps, cause.summary],
    fix: fixOf(phrase('Check the autoscaler’s log, and the new machine’s boot log, join token and network')),
  };
}
