package dev.millrace.gateway;

import dev.millrace.client.Millrace;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Provides Prometheus metrics for the JVM, the requests and the nodes. Node metrics are collected
/// at each scrape.
final class ApiMetrics implements AutoCloseable {
  private static final Set<String> METHODS = Set.of("GET", "HEAD", "PUT", "POST", "DELETE");

  private final ClusterMetrics cluster;
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics gc = new JvmGcMetrics();

  ApiMetrics(Millrace millrace) {
    this.cluster = new ClusterMetrics(millrace, registry);
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    gc.bindTo(registry);
  }

  /// Records one request. Uncommon methods share the label `other`, so that an unauthenticated
  /// client can't create unlimited time series.
  void recordResponse(String method, int status, long sentBytes, long nanos) {
    Tags tags =
        Tags.of(
            "method",
            METHODS.contains(method) ? method : "other",
            "status",
            Integer.toString(status));
    registry.timer("millrace.http.requests", tags).record(nanos, TimeUnit.NANOSECONDS);
    registry.counter("millrace.http.sent.bytes").increment((double) sentBytes);
  }

  void recordS3Response(String operation, int status) {
    registry
        .counter("millrace.s3.requests", "operation", operation, "status", Integer.toString(status))
        .increment();
  }

  /// Returns all metrics in Prometheus' text format.
  synchronized String scrape() {
    cluster.update();
    return registry.scrape();
  }

  @Override
  public void close() {
    gc.close();
    registry.close();
  }
}
