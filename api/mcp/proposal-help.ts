import { widerPatchHelp } from '../../model/patches/wider-repairs.ts';

/** All that a model without the manual needs to write a patch. */
export const patchHelp = {
  object: 'the object to patch, as KIND/NAMESPACE/NAME, such as Deployment/shop/web; name the workload, not its pod',
  set:
    'a list of FIELD=VALUE. FIELD is a path in the object, with list items by name or index. VALUE is JSON or plain text; ' +
    'null removes the field, and a map or list replaces the whole old one. ' +
    'Examples: spec.template.spec.containers[name=web].resources.limits.memory=512Mi, ' +
    'spec.template.spec.containers[name=web].env[name=WORKERS].value="4", spec.template.spec.nodeSelector.disk=null, ' +
    'spec.ports[0].targetPort=8080, data.LOG_LEVEL=info. With one container, readinessProbe.httpGet.path=/ready is enough',
  fields:
    'A patch may set: requests and limits; the port, path and timing of probes; strategy, nodeSelector, affinity, topology ' +
    'spread, enableServiceLinks, dnsPolicy; tolerations that the policy lists; literal env values; ConfigMap references ' +
    "and mounts; image, command and args only to an earlier value of the same object; a Service's selector and ports; the " +
    "backend of an Ingress or route; an autoscaler's bounds; a CronJob's deadlines; short ConfigMap values. Never: Secrets, " +
    'credentials, scripts, RBAC, security contexts, new containers or volumes, NetworkPolicies, system namespaces. For ' +
    `those, explain the fix to your user. ${widerPatchHelp}`,
};
