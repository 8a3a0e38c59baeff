// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.ycsb;

import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.Vector;
import site.ycsb.BasicDB;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.Status;
import site.ycsb.measurements.Measurements;
import site.ycsb.workloads.CoreWorkload;

/** YCSB's core workload, with its data integrity check extended to scans and missing fields. */
public final class VerifyingWorkload extends CoreWorkload {

  @Override
  protected void verifyRow(String key, HashMap<String, ByteIterator> cells) {
    if (cells.size() == fieldcount) {
      super.verifyRow(key, cells);
    } else {
      reportFailure();
    }
  }

  @Override
  public void doTransactionScan(DB db) {
    super.doTransactionScan(new ScanVerifier(db));
  }

  private void verifyScan(String start, int count, List<HashMap<String, ByteIterator>> rows) {
    String previous = start;
    if (rows.isEmpty() || rows.size() > count) {
      reportFailure();
      return;
    }
    verifyRow(previous, rows.getFirst());
    for (HashMap<String, ByteIterator> row : rows.subList(1, rows.size())) {
      // A scan returns no keys, but each value starts with its key.
      String key = row.values().iterator().next().toString().split(":", 2)[0];
      if (key.compareTo(previous) <= 0) {
        reportFailure();
      }
      // The row may be incomplete, because another thread may still be inserting it.
      super.verifyRow(key, row);
      previous = key;
    }
  }

  private static void reportFailure() {
    Measurements.getMeasurements().reportStatus("VERIFY", Status.UNEXPECTED_STATE);
  }

  /**
   * Intercepts the results of scans, which the core workload discards. A scan calls no other
   * method.
   */
  private final class ScanVerifier extends BasicDB {
    private final DB db;

    ScanVerifier(DB db) {
      this.db = db;
    }

    @Override
    public Status scan(
        String table,
        String start,
        int count,
        Set<String> fields,
        Vector<HashMap<String, ByteIterator>> rows) {
      Status status = db.scan(table, start, count, fields, rows);
      verifyScan(start, count, rows);
      return status;
    }
  }
}
