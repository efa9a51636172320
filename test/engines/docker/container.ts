import type { ContainerInspectInfo } from 'dockerode';

export interface Shape {
  name?: string;
  id?: string;
  created?: string;
  status?: string;
  health?: string;
  startedAt?: string;
  finishedAt?: string;
  exitCode?: number;
  /** Exit codes of its last health checks. */
  checks?: number[];
  config?: object;
  hostConfig?: object;
  restarts?: number;
  memory?: number;
  networks?: Record<string, object>;
  labels?: Record<string, string>;
}

export function container(shape: Shape = {}): ContainerInspectInfo {
  const { name = 'worker-1', status = 'running', health } = shape;
  return {
    Id: shape.id ?? name,
    Name: `/${name}`,
    Created: shape.created ?? '2026-01-05T08:00:00Z',
    RestartCount: shape.restarts ?? 0,
    State: {
      Status: status,
      Running: status === 'running' || status === 'paused',
      Paused: status === 'paused',
      OOMKilled: false,
      ExitCode: shape.exitCode ?? 137,
      FinishedAt: shape.finishedAt ?? '2026-01-05T08:30:00Z',
      StartedAt: shape.startedAt ?? '2026-01-05T08:00:01Z',
      Health:
        health === undefined ? undefined : { Status: health, Log: shape.checks?.map((ExitCode) => ({ ExitCode })) },
    },
    HostConfig: { Memory: shape.memory ?? 0, NetworkMode: 'orders-net', ...shape.hostConfig },
    Config: { ...shape.config, Image: 'i:1', Labels: { 'homeostat.workload': 'worker', ...shape.labels } },
    NetworkSettings: { Networks: shape.networks ?? { 'orders-net': { IPAddress: '10.0.0.5' } } },
  } as unknown as ContainerInspectInfo;
}
