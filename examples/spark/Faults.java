import java.nio.ByteBuffer;
import java.nio.file.*;
import java.util.*;
import java.util.stream.*;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.*;
import org.apache.spark.api.java.function.MapFunction;
import org.apache.spark.sql.*;
import org.apache.spark.sql.streaming.Trigger;
import scala.Tuple2;

/** A tiny application with the fault that its argument names. `healthy` and `streams` run until /data/faults/end exists. */
public class Faults {
  static final List<Object> held = new ArrayList<>();

  static int fillHeap() {
    held.add(new byte[1 << 30]);
    return 0;
  }

  static int fillNativeMemory() throws InterruptedException {
    for (int i = 0; i < 20; i++) held.add(ByteBuffer.allocateDirect(50 << 20));
    Thread.sleep(60_000);
    return 0;
  }

  static void awaitEnd() throws InterruptedException {
    while (!Files.exists(Path.of("/data/faults/end"))) Thread.sleep(500);
  }

  /** Nine rows in ten have one key. */
  static void skew(JavaRDD<Integer> rows) {
    rows.mapToPair(n -> new Tuple2<>(n % 10 == 0 ? n / 10 : 0, n)).groupByKey(6).foreach(group -> {
      for (int n : group._2) Thread.sleep(5);
    });
  }

  static Dataset<Long> rate(SparkSession spark, MapFunction<Row, Long> work) {
    return spark.readStream().format("rate").option("rowsPerSecond", 2).option("numPartitions", 1).load().map(work, Encoders.LONG());
  }

  static void start(String name, Dataset<?> rows, int everyMs) throws Exception {
    rows.writeStream().queryName(name).format("noop").trigger(Trigger.ProcessingTime(everyMs)).start();
  }

  /** Two queries are healthy, one takes 1.4 s for each second of input, and one fails on its tenth row. */
  static void streams(SparkSession spark) throws Exception {
    start("steady", rate(spark, row -> row.getLong(1)), 5_000);
    start("idle", spark.readStream().text(Files.createTempDirectory("empty").toString()), 5_000);
    start("slow", rate(spark, row -> { Thread.sleep(700); return row.getLong(1); }), 0);
    start("broken", rate(spark, row -> 100 / (9 - row.getLong(1))), 5_000);
    awaitEnd();
    for (var query : spark.streams().active()) query.stop();
  }

  public static void main(String[] args) throws Exception {
    var spark = new JavaSparkContext(new SparkConf());
    var rows = spark.parallelize(IntStream.range(0, 1_000).boxed().collect(Collectors.toList()), 2);
    switch (args[0]) {
      case "healthy" -> {
        rows.mapToPair(n -> new Tuple2<>(n % 50, n)).reduceByKey(Integer::sum).count();
        awaitEnd();
      }
      case "heap" -> rows.map(n -> fillHeap()).count();
      case "overhead" -> rows.map(n -> fillNativeMemory()).count();
      case "driver" -> fillHeap();
      case "skew" -> skew(rows);
      case "streams" -> streams(SparkSession.builder().getOrCreate());
      default -> throw new IllegalArgumentException("no such fault: " + args[0]);
    }
    spark.stop();
  }
}
