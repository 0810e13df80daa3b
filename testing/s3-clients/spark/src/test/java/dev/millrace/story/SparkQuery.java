package dev.millrace.story;

import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;

/// Prints the result of a query over the table `t`, for `bench/sql`. The arguments are the table's
/// format, its columns and its URL, and the query.
final class SparkQuery {
  private SparkQuery() {}

  static void main(String[] args) {
    SparkSession spark = SparkSession.builder().appName("query").getOrCreate();
    var reader = spark.read().format(args[0]).schema(args[1]).option("header", true);
    reader.load(args[2]).createOrReplaceTempView("t");
    Dataset<Row> result = spark.sql(args[3]);
    IO.println(String.join(",", result.columns()));
    result.collectAsList().forEach(row -> IO.println(row.mkString(",")));
    spark.stop();
  }
}
