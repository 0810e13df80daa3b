package dev.millrace.story;

import org.apache.spark.sql.SparkSession;

/// Writes two tables as Parquet, reads them, and stores the result of their join as CSV.
final class SparkStory {
  private SparkStory() {}

  static void main() {
    SparkSession spark = SparkSession.builder().appName("story").getOrCreate();
    spark
        .range(1000)
        .selectExpr("id AS customer", "id % 3 AS region")
        .write()
        .partitionBy("region")
        .parquet("s3a://tables/customers");
    // The second round replaces the table.
    for (int rows : new int[] {10, 600_000}) {
      spark
          .range(rows)
          .selectExpr("id % 1000 AS customer", "id AS amount", "sha2(string(id), 256) AS note")
          .write()
          .mode("overwrite")
          .parquet("s3a://tables/orders");
    }
    spark
        .sql(
            """
            SELECT region, count(*), sum(amount)
            FROM parquet.`s3a://tables/orders`
            JOIN parquet.`s3a://tables/customers` USING (customer)
            WHERE note = sha2(string(amount), 256)
            GROUP BY region ORDER BY region
            """)
        .write()
        .csv("s3a://tables/answer");
    spark.stop();
  }
}
