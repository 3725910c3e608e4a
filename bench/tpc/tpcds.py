"""TPC-DS: 24 tables and 99 queries."""

from pathlib import Path

from benchmark import Benchmark
from generators import ask_extension

PRIMARY_KEYS = {
    "call_center": "cc_call_center_sk",
    "catalog_page": "cp_catalog_page_sk",
    "catalog_returns": "cr_item_sk, cr_order_number",
    "catalog_sales": "cs_item_sk, cs_order_number",
    "customer": "c_customer_sk",
    "customer_address": "ca_address_sk",
    "customer_demographics": "cd_demo_sk",
    "date_dim": "d_date_sk",
    "household_demographics": "hd_demo_sk",
    "income_band": "ib_income_band_sk",
    "inventory": "inv_date_sk, inv_item_sk, inv_warehouse_sk",
    "item": "i_item_sk",
    "promotion": "p_promo_sk",
    "reason": "r_reason_sk",
    "ship_mode": "sm_ship_mode_sk",
    "store": "s_store_sk",
    "store_returns": "sr_item_sk, sr_ticket_number",
    "store_sales": "ss_item_sk, ss_ticket_number",
    "time_dim": "t_time_sk",
    "warehouse": "w_warehouse_sk",
    "web_page": "wp_web_page_sk",
    "web_returns": "wr_item_sk, wr_order_number",
    "web_sales": "ws_item_sk, ws_order_number",
    "web_site": "web_site_sk",
}


def write_files(scale: str, folder: Path) -> None:
    copies = [f"COPY {table} TO '{folder / table}.csv' (HEADER)" for table in PRIMARY_KEYS]
    ask_extension("tpcds", f"CALL dsdgen(sf = {float(scale)})", *copies)


def make_benchmark() -> Benchmark:
    columns = dict(
        ask_extension(
            "tpcds",
            "CALL dsdgen(sf = 0)",  # The columns alone.
            "SELECT table_name, string_agg(column_name || ' ' || data_type, ', ' ORDER BY column_index)"
            " FROM duckdb_columns() GROUP BY table_name",
        )
    )
    tables = {table: f"{columns[table]}, PRIMARY KEY ({key})" for table, key in PRIMARY_KEYS.items()}
    queries = ask_extension("tpcds", "SELECT query_nr, query FROM tpcds_queries()")
    return Benchmark("tpcds", tables, {}, write_files, dict(queries))
