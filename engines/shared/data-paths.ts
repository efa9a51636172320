/** Sockets, devices, kernel interfaces, logs, caches and configuration, by the Filesystem Hierarchy Standard. */
const notData = /^\/(dev|proc|sys|run|tmp|etc|lib\/modules|var\/(run|log|cache|lock))(\/|$)|\.sock$/;

/**
 * Code, logs and configuration directly in a program's own folder. Not `/config` or `/app/config`, where many images
 * keep their database.
 */
const besideProgram =
  /^\/((opt(\/bitnami)?|usr\/(local|share))\/[^/]+\/(dags|plugins|src|logs?|conf|config)|(usr\/src\/)?app\/(src|logs?))\/?$/;
/** A store may call its records a log, as Kafka does. */
const mayStoreRecords = /data|db\b|sql|stor(e|age)|raft|kafka|redpanda|pulsar|keeper|mq\b/i;

/** Whether a directory that a container mounts at this path may hold an application's data. In doubt it does. */
export const isDataPath = (path: string): boolean =>
  !notData.test(path) && (!besideProgram.test(path) || mayStoreRecords.test(path));
