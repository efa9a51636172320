import java.io.File;
import java.io.FileReader;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;

/** A driver that only requests its executors, with the properties file that spark-submit made for its pod. */
public class SparkDriver {
  public static void main(String[] args) throws Exception {
    System.getProperties().load(new FileReader(args[0]));
    System.getProperties().replace("spark.kubernetes.executor.podTemplateFile", new File("podspec-configmap-key").getAbsolutePath());
    // Outside a pod, it reaches the API server through KUBECONFIG.
    new SparkContext(new SparkConf()
        .set("spark.kubernetes.submitInDriver", "false").set("spark.submit.deployMode", "client")
        .set("spark.driver.host", "127.0.0.1").set("spark.jars", "").set("spark.ui.enabled", "false"));
    Thread.currentThread().join();
  }
}
