package dev.kvorum.operator.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupSpecTest {

  /** A CronJob doesn't run at a time that the clocks skip, and twice at one that they repeat. */
  @Test
  void theDefaultScheduleHasOneRunADayInEveryZone() {
    String[] cron = BackupSpec.NIGHTLY.split(" ");
    LocalTime time = LocalTime.of(Integer.parseInt(cron[1]), Integer.parseInt(cron[0]));
    List<LocalDate> year = LocalDate.of(2027, 1, 1).datesUntil(LocalDate.of(2028, 1, 1)).toList();
    for (String zone : ZoneId.getAvailableZoneIds()) {
      for (LocalDate day : year) {
        assertEquals(
            1,
            ZoneId.of(zone).getRules().getValidOffsets(day.atTime(time)).size(),
            () -> zone + " on " + day);
      }
    }
  }
}
