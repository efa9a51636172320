const prefix = String.raw`(/(api|v\d+|actuator|management|internal|admin|system|q|-|_))*`;
const check = 'health(z|y|[-_]?check)?|ready|readyz|readiness|livez|liveness|alive|(lb)?heartbeat|startupz?';
const report = 'live|up|ping|(stub_|nginx_|server-|fpm-)?status|metrics|prometheus';
const healthPath = new RegExp(
  String.raw`^(${prefix}/_*((${check})_*(/[a-z]+)?|${report})|/[\w-]+${prefix}/(health|healthz|readyz|livez))(\.\w+)?/?(\?|$)`,
  'i',
);

/** Whether a whole path is that of a health check or a scrape. Such an endpoint answers while the real work fails. */
export const isHealthPath = (path: string): boolean => healthPath.test(path);

/** The default ports of databases, brokers, mail, SSH and debuggers, where an HTTP request is an error or an attack. */
const otherProtocolPorts = new Set([
  21, 22, 25, 53, 389, 465, 587, 1025, 1433, 1521, 1883, 2181, 2345, 2379, 2380, 3306, 4222, 4369, 5005, 5432, 5433,
  5671, 5672, 5984, 6379, 6380, 6432, 7687, 9042, 9092, 9200, 9229, 9300, 11211, 26257, 26379, 27017, 33060, 61616,
]);

export const isOtherProtocolPort = (port: number): boolean => otherProtocolPorts.has(port);

/** Without ids, tokens or files. */
const plainPath = /^(\/([a-z][a-z_-]{0,23}|v\d)){0,4}\/?$/;
const changesSomething =
  /(?<![a-z])(log[_-]?(out|off)|sign[_-]?out|delete|remove|reset|purge|flush|clear|drop|stop|shutdown|quit|restart|reload|create|add|new|send|enqueue|submit|run|trigger|update|set|buy|pay|checkout|admin)(?![a-z])/;

/** Whether a path is worth suggesting for a probe. Only its owner knows whether a GET of it changes something. */
export const isPlainReadPath = (path: string): boolean =>
  plainPath.test(path) && !changesSomething.test(path) && !isHealthPath(path);
