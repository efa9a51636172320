/* Scratch space is what a program can lose: temporary folders, pid files, sockets, logs and caches. */

/** A store may call its records a log, as Kafka does. */
export const mayStoreRecords = /data|db\b|sql|stor(e|age)|raft|kafka|redpanda|pulsar|keeper|mq\b/i;

export const scratchFolder =
  /^\/(dev|proc|sys|run|var\/(run|lock))(\/|$)|\/([._]*(te?mp|logs?|pids?)|[\w.-]*caches?_*)(\/|$)/;
const scratchFile = /\.(pid|sock|socket|lock|tmp|swp|py[co])$|\/\.\w+_history$|\/(docker-init|nohup\.out)$/;
const logFile = /\.log([.-][\d-]+)?(\.gz)?$/;
const recordFile = /\.(db|sqlite3?|rdb|aof|mdb|duckdb)(-\w+)?$/;

/**
 * Whether a file that a container wrote to its own layer may be missed in its successor. Scratch files are not, and neither
 * are the settings that an entrypoint writes at each start.
 */
export function isDataFile(path: string): boolean {
  const folder = path.replace(/[^/]*$/, '');
  if (scratchFolder.test(path) || scratchFile.test(path)) return false;
  if (logFile.test(path)) return mayStoreRecords.test(folder);
  return !folder.startsWith('/etc/') || recordFile.test(path);
}
