/** Matches the workloads and programs that belong to the monitoring, or to the cluster itself. */
export const infrastructureName =
  /^kube-|(^|[-_/])(exporter|prometheus|alertmanager|grafana|cadvisor|flower|homeostat)$/;
