/* Scratch space is what a program can lose: temporary folders, pid files, sockets, logs and caches. */

/** A store may call its records a log, as Kafka does. */
export const mayStoreRecords = /data|db\b|sql|stor(e|age)|raft|kafka|redpanda|pulsar|keeper|mq\b/i;

const runtimeFolder = /^\/(dev|proc|sys|run|var\/(run|lock))(\/|$)/;
const cacheFolder = /\/[\w.-]*caches?_*(\/|$)/;
const workingFolder = /\/[._]*(te?mp|logs?|pids?)(\/|$)/;

export const isScratchFolder = (path: string): boolean =>
  [runtimeFolder, cacheFolder, workingFolder].some((folder) => folder.test(path));

const scratchFile = /\.(pid|sock|socket|lock|tmp|swp|py[co])$|\/\.\w+_history$|\/(docker-init|nohup\.out)$/;
/** The processes of a Python server share their Prometheus metrics through files that are named like databases. */
const metricsFile = /\/(counter|histogram|summary|gauge_[a-z]+)_\w+\.db$/;
const logFile = /\.log([.-][\d-]+)?(\.gz)?$/;
/** A database, or a numbered segment of a store's log. */
const recordFile = /\.(db|sqlite3?|rdb|aof|mdb|duckdb)(-\w+)?$|\/0\d{5,}\.log$/;

/** Only whole words count, since temporary names are often random, or are like the JVM's `hsperfdata`. */
const storeWord = /((pg)?data|db|stor(e|age)|k?raft|kafka|redpanda|pulsar|zookeeper)/.source;
/** A store's folder directly in a temporary one, such as `/tmp/kafka-logs`, or its own log, such as `/data/log`. */
const recordFolder = new RegExp(`/te?mp/([\\w-]*[_-])?${storeWord}([_-][\\w-]*)?(/|$)|/${storeWord}/logs?(/|$)`);

/** Whether the name of a file or folder shows a store's records, which are data even in a temporary or log folder. */
export function namesRecords(path: string): boolean {
  if ([runtimeFolder, cacheFolder, scratchFile, metricsFile].some((scratch) => scratch.test(path))) return false;
  return recordFile.test(path) || (recordFolder.test(path) && !logFile.test(path));
}

/**
 * Whether a file that a container wrote to its own layer may be missed in its successor. Scratch files are not, and neither
 * are the settings that an entrypoint writes at each start.
 */
export function isDataFile(path: string): boolean {
  if (namesRecords(path)) return true;
  if (isScratchFolder(path) || scratchFile.test(path)) return false;
  const folder = path.replace(/[^/]*$/, '');
  return logFile.test(path) ? mayStoreRecords.test(folder) : !folder.startsWith('/etc/');
}
