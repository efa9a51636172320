import com.sun.net.httpserver.*;
import com.zaxxer.hikari.HikariDataSource;
import io.micrometer.core.instrument.binder.jvm.*;
import io.micrometer.core.instrument.binder.system.*;
import io.micrometer.prometheus.*;
import io.prometheus.client.Counter;
import io.prometheus.client.exporter.HTTPServer;
import io.prometheus.client.hotspot.DefaultExports;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.*;
import java.util.concurrent.*;

/** A service whose requests hold heap, threads or pooled connections. The query string is `Hold` of ../program.ts. */
public class Service {
  record Held(long expiresAtMs, AutoCloseable resource) {}

  static final Map<String, Held> held = new HashMap<>();
  static final HikariDataSource pool = new HikariDataSource();
  static PrometheusMeterRegistry micrometer;
  static Counter requests;
  static volatile byte[] garbage;

  static AutoCloseable acquire(String kind, int size) throws Exception {
    if (kind.equals("connection")) return pool.getConnection();
    if (kind.equals("thread")) {
      var executor = (ThreadPoolExecutor) Executors.newFixedThreadPool(size);
      executor.prestartAllCoreThreads();
      return executor::shutdown;
    }
    var blocks = new byte[size][1008];
    return () -> Arrays.fill(blocks, null);
  }

  static void serve(HttpExchange exchange) throws IOException {
    var query = new HashMap<String, String>();
    for (var pair : Objects.toString(exchange.getRequestURI().getQuery(), "").split("&"))
      if (pair.contains("=")) query.put(pair.split("=")[0], pair.split("=")[1]);
    long startNs = System.nanoTime(), nowMs = System.currentTimeMillis();
    var failure = "";
    try {
      for (int i = 0; i < 30; i++) garbage = new byte[10_000];
      for (var entries = held.values().iterator(); entries.hasNext(); ) {
        var entry = entries.next();
        if (entry.expiresAtMs > nowMs) continue;
        entry.resource.close();
        entries.remove();
      }
      if (query.containsKey("kind")) {
        var resource = acquire(query.get("kind"), Integer.parseInt(query.get("size")));
        held.put(query.get("key"), new Held(nowMs + 1000L * Integer.parseInt(query.get("ttlS")), resource));
      }
    } catch (Exception | OutOfMemoryError error) {
      failure = error.toString();
    }
    var code = failure.isEmpty() ? "200" : "500";
    if (exchange.getRequestURI().getPath().equals("/request")) {
      if (micrometer == null) requests.labels(code).inc();
      else micrometer.timer("http.server.requests", "status", code).record(System.nanoTime() - startNs, TimeUnit.NANOSECONDS);
    }
    exchange.sendResponseHeaders(Integer.parseInt(code), failure.isEmpty() ? -1 : 0);
    if (!failure.isEmpty()) exchange.getResponseBody().write(failure.getBytes());
    exchange.close();
  }

  public static void main(String[] args) throws Exception {
    var registry = io.prometheus.client.CollectorRegistry.defaultRegistry;
    if (Boolean.getBoolean("micrometer")) {
      micrometer = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT, registry, io.micrometer.core.instrument.Clock.SYSTEM);
      for (var binder : List.of(new JvmMemoryMetrics(), new JvmGcMetrics(), new JvmThreadMetrics(), new FileDescriptorMetrics(), new UptimeMetrics()))
        binder.bindTo(micrometer);
    } else {
      DefaultExports.initialize();
      requests = Counter.build("http_requests_total", "Requests served").labelNames("code").register();
    }
    int poolSize = Integer.parseInt(System.getenv("POOL"));
    if (poolSize > 0) {
      pool.setJdbcUrl("jdbc:postgresql://" + System.getenv("DATABASE") + "/postgres?user=postgres");
      pool.setMaximumPoolSize(poolSize);
      pool.setConnectionTimeout(3000);
      pool.setMetricRegistry(micrometer);
      pool.getConnection().close();
    }
    var server = HttpServer.create(new InetSocketAddress(8000), 64);
    server.createContext("/metrics", new HTTPServer.HTTPMetricHandler(registry));
    server.createContext("/", Service::serve);
    server.start();
  }
}
