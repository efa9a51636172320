import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.*;
import org.apache.flink.runtime.minicluster.*;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.DiscardingSink;
import org.apache.flink.streaming.api.functions.source.SourceFunction;

/**
 * A JobManager, a TaskManager and a job in one process, set up from the folder with the operator's flink-conf.yaml.
 * Each subtask handles 10 records a second. The two vertices allow a parallelism of 3 and of 128.
 */
public class FlinkApplication {
  static class Ticks implements SourceFunction<Long> {
    final int perSecond;
    volatile boolean running = true;

    Ticks(int perSecond) { this.perSecond = perSecond; }

    public void run(SourceContext<Long> out) throws InterruptedException {
      for (long n = 0, start = System.currentTimeMillis(); running; n++) {
        Thread.sleep(Math.max(0, start + 1000 * n / perSecond - System.currentTimeMillis()));
        synchronized (out.getCheckpointLock()) { out.collect(n); }
      }
    }

    public void cancel() { running = false; }
  }

  public static void main(String[] args) throws Exception {
    var config = GlobalConfiguration.loadConfiguration(args[0]);
    config.setString("rest.address", "127.0.0.1");
    config.setString("rest.bind-port", config.getString("rest.port", ""));
    var cluster = new MiniCluster(new MiniClusterConfiguration.Builder().setConfiguration(config).setNumSlotsPerTaskManager(4).build());
    var job = new StreamExecutionEnvironment(config);
    job.addSource(new Ticks(config.getInteger("records-per-second", 1))).uid("ticks").rebalance()
        .map(n -> { Thread.sleep(100); return n; }).uid("work").setMaxParallelism(3)
        .keyBy(n -> n % 64).reduce(Math::max).uid("latest").setMaxParallelism(128)
        .addSink(new DiscardingSink<>());
    var graph = job.getStreamGraph().getJobGraph();
    graph.setJobID(JobID.fromHexString(config.get(PipelineOptionsInternal.PIPELINE_FIXED_JOB_ID)));
    cluster.start();
    cluster.submitJob(graph).get();
    System.out.println("job submitted");
    Thread.currentThread().join();
  }
}
