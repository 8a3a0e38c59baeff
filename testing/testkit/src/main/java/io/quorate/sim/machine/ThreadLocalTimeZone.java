// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import java.time.ZoneId;
import java.util.Date;
import java.util.TimeZone;
import java.util.function.Supplier;

/**
 * A default time zone that differs for one thread only, so that tests running in parallel are
 * unaffected. It relies on {@link TimeZone#getDefault} returning a clone of the installed zone.
 */
final class ThreadLocalTimeZone extends TimeZone {
  private static final long serialVersionUID = 1L;

  private final long ownerId = Thread.currentThread().threadId();
  private final TimeZone ownerZone;
  private final TimeZone defaultZone;
  private volatile boolean installed;

  private ThreadLocalTimeZone(TimeZone ownerZone, TimeZone defaultZone) {
    this.ownerZone = ownerZone;
    this.defaultZone = defaultZone;
  }

  /**
   * Runs a task with a different default time zone for the calling thread. Must not be called
   * concurrently.
   */
  static <T> T call(String zone, Supplier<T> task) {
    TimeZone before = TimeZone.getDefault();
    ThreadLocalTimeZone split = new ThreadLocalTimeZone(TimeZone.getTimeZone(zone), before);
    // Use a distinct ID. If this zone had the ID of the default zone, toZoneId() would delegate to
    // the default zone and recurse forever.
    split.setID("Quorate/Test");
    TimeZone.setDefault(split);
    split.installed = true;
    try {
      return task.get();
    } finally {
      TimeZone.setDefault(before);
    }
  }

  private boolean isOwner() {
    return Thread.currentThread().threadId() == ownerId;
  }

  private TimeZone current() {
    return isOwner() ? ownerZone : defaultZone;
  }

  @Override
  public Object clone() {
    // setDefault() calls clone() too, and must receive this instance in order to install it.
    return isOwner() && !installed ? this : current().clone();
  }

  @Override
  public ZoneId toZoneId() {
    return current().toZoneId();
  }

  @Override
  public int getOffset(long millis) {
    return current().getOffset(millis);
  }

  @Override
  public int getOffset(int era, int year, int month, int day, int dayOfWeek, int millis) {
    return current().getOffset(era, year, month, day, dayOfWeek, millis);
  }

  @Override
  public int getRawOffset() {
    return current().getRawOffset();
  }

  @Override
  public void setRawOffset(int offsetMillis) {
    throw new UnsupportedOperationException("the default time zone is read-only");
  }

  @Override
  public boolean useDaylightTime() {
    return current().useDaylightTime();
  }

  @Override
  public boolean inDaylightTime(Date date) {
    return current().inDaylightTime(date);
  }
}
