"""Prints all rows of a snapshot as JSON lines, in Spark's notation: dump_iceberg.py CATALOG_URI ENGINE TABLE SNAPSHOT_ID

The engine is pyiceberg, polars or duckdb.
"""
import base64
import json
import sys
from datetime import timezone

import pyarrow
from pyiceberg.catalog import load_catalog
from pyiceberg.manifest import FileFormat
from pyiceberg.table.puffin import PuffinFile


def by_pyiceberg(table, snapshot_id):
    return table.scan(snapshot_id=snapshot_id).to_arrow().to_pylist()


def by_polars(table, snapshot_id):
    import polars

    # Without the override, Polars passes to PyIceberg whatever it cannot read.
    return polars.scan_iceberg(table, snapshot_id=snapshot_id, reader_override="native").collect().to_dicts()


def by_duckdb(table, snapshot_id):
    """Without DuckDB's Iceberg extension: PyIceberg lists the files and decodes deletion vectors, and SQL does the rest."""
    import duckdb

    tasks = list(table.scan(snapshot_id=snapshot_id).plan_files())
    deletes = {file.file_path: file.file_format for task in tasks for file in task.delete_files}
    db = duckdb.connect(config={"autoinstall_known_extensions": False})
    db.execute("create table deleted (file_path varchar, pos bigint)")
    for path, file_format in deletes.items():
        if file_format == FileFormat.PUFFIN:
            with table.io.new_input(path).open() as file:
                vectors = PuffinFile(file.read()).to_vector()
            for data_file, positions in vectors.items():
                db.register("vector", pyarrow.table({"pos": positions}))
                db.execute("insert into deleted select ?, pos from vector", [data_file])
        else:
            db.execute("insert into deleted select file_path, pos from read_parquet(?)", [path])
    rows = db.execute(
        """select rows.* exclude (filename, file_row_number)
           from read_parquet(?, union_by_name = true, hive_partitioning = false, filename = true, file_row_number = true) rows
           anti join deleted on parse_filename(rows.filename) = parse_filename(deleted.file_path) and rows.file_row_number = deleted.pos""",
        [[task.file.file_path for task in tasks]],
    ).to_arrow_table()
    # Compacted files of format version 3 also hold row lineage.
    lineage = [name for name in rows.column_names if name in ("_row_id", "_last_updated_sequence_number")]
    return rows.drop_columns(lineage).to_pylist()


def text(value):
    if isinstance(value, bytes):
        return base64.b64encode(value).decode()
    return value.astimezone(timezone.utc).isoformat(timespec="milliseconds").replace("+00:00", "Z")


uri, engine, name, snapshot = sys.argv[1:]
read = {"pyiceberg": by_pyiceberg, "polars": by_polars, "duckdb": by_duckdb}[engine]
for row in read(load_catalog("freshet", type="rest", uri=uri).load_table(("topics", name)), int(snapshot)):
    print(json.dumps(row, default=text))
