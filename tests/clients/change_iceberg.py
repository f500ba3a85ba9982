"""Changes a table with PyIceberg: change_iceberg.py CATALOG_URI TABLE STEP...

A step is delete:FILTER, rename:OLD:NEW, or expire, which keeps only the snapshots of branches and tags.
"""
import sys
from datetime import datetime, timezone

from pyiceberg.catalog import load_catalog
from pyiceberg.exceptions import CommitFailedException

ATTEMPTS = 50


def delete(table, row_filter):
    table.delete(row_filter)


def rename(table, old, new):
    table.update_schema().rename_column(old, new).commit()


def expire(table):
    table.maintenance.expire_snapshots().older_than(datetime.now(timezone.utc)).commit()


uri, name, *steps = sys.argv[1:]
catalog = load_catalog("freshet", type="rest", uri=uri)
for step in steps:
    action, *arguments = step.split(":")
    for attempt in range(1, ATTEMPTS + 1):
        try:
            {"delete": delete, "rename": rename, "expire": expire}[action](catalog.load_table(("topics", name)), *arguments)
            break
        except CommitFailedException:
            if attempt == ATTEMPTS:
                raise
