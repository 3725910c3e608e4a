{{ config(materialized='view') }}
select id, customer, cast(total as decimal(10, 2)) as total, day
from {{ ref('raw_orders') }}
where paid
