{{ config(materialized='incremental', unique_key='id') }}
select id, total, (select count(*) from {{ ref('raw_orders') }}) as seen
from {{ ref('paid_orders') }}
{% if is_incremental() %}
where id >= (select max(id) from {{ this }})
{% endif %}
