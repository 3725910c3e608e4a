# A small project that test_dbt.py builds with the adapters of Snowflake and of Databricks.
name: shop
profile: shop
flags:
  send_anonymous_usage_stats: false
models:
  +persist_docs: {relation: true, columns: true}
