"""Reads and changes tables with PyIceberg, so that many calls share one start of Python.

Each line of the input is the JSON array [CATALOG_URI, TABLE, ACTION, ARGUMENTS], and each line of the output an object with a result or an error.
In rows, bytes are UTF-8 text, decimals are text, and times are milliseconds since 1970.
"""
import functools
import json
import sys
import traceback
from datetime import datetime, timezone

import pyarrow
from pyiceberg.catalog import load_catalog
from pyiceberg.exceptions import CommitFailedException, NoSuchTableError
from pyiceberg.expressions import EqualTo
from pyiceberg.io.pyarrow import ArrowProjectionVisitor

ATTEMPTS = 10


def list_with_nulls(visitor, list_type, lists, values, project=ArrowProjectionVisitor.list):
    """PyIceberg 0.11.1 reads a null list of structs as empty, so its deletes would change the remaining rows."""
    projected = project(visitor, list_type, lists, values)
    if projected is None or projected.null_count == lists.null_count:
        return projected
    return projected.take(pyarrow.array([i if one.is_valid else None for i, one in enumerate(lists)], pyarrow.int64()))


ArrowProjectionVisitor.list = list_with_nulls


def read(table):
    rows = table.scan().to_arrow().to_pylist(maps_as_pydicts="strict")
    current = table.current_snapshot()
    published = current.snapshot_id if current and current.summary["freshet.topic-id"] else 0
    schema = json.loads(table.schema().model_dump_json())
    return {"snapshot": published, "schema": schema, "rows": rows, "properties": table.properties}


def delete(table, column, value):
    table.delete(EqualTo(column, value))


def drop(table, path):
    table.update_schema().delete_column(path).commit()


def expire(table):
    table.maintenance.expire_snapshots().older_than(datetime.now(timezone.utc)).commit()


def set_properties(table, properties):
    table.transaction().set_properties(properties).commit_transaction()


def unset_properties(table, *names):
    table.transaction().remove_properties(*names).commit_transaction()


ACTIONS = {"read": read, "delete": delete, "drop": drop, "expire": expire, "set": set_properties, "unset": unset_properties}


@functools.lru_cache(maxsize=1)
def catalog(uri):
    return load_catalog("freshet", type="rest", uri=uri)


def run(uri, name, action, arguments):
    for attempt in range(1, ATTEMPTS + 1):
        try:
            return ACTIONS[action](catalog(uri).load_table(("topics", name)), *arguments)
        except NoSuchTableError:
            if action == "read":
                return {}
            raise
        except CommitFailedException:
            if attempt == ATTEMPTS:
                raise


def plain(value):
    if isinstance(value, datetime):
        return round(value.timestamp() * 1000)
    return value.decode(errors="replace") if isinstance(value, bytes) else str(value)


for line in sys.stdin.buffer:
    try:
        response = {"result": run(*json.loads(line))}
    except Exception:
        response = {"error": traceback.format_exc(limit=-3)}
    print(json.dumps(response, default=plain), flush=True)
