package dev.kvorum.chaos.run;

import dev.kvorum.chaos.checker.SerializabilityChecker.Violation;
import dev.kvorum.chaos.checker.Verdict;
import dev.kvorum.chaos.history.History;
import dev.kvorum.chaos.history.TransactionCall;
import dev.kvorum.chaos.report.HtmlTimeline;
import dev.kvorum.chaos.report.RunPage;
import dev.kvorum.chaos.report.RunReport;
import dev.kvorum.chaos.report.TextReport;
import dev.kvorum.chaos.report.TransactionText;
import dev.kvorum.chaos.schedule.Schedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The files that a run leaves behind. */
record ReportFolder(Path folder) {

  void schedule(Schedule schedule) throws IOException {
    write("schedule.txt", schedule.print());
  }

  /** All that was recorded, as a file that the checker reads. */
  void history(History history) throws IOException {
    write("run.history", history.print());
  }

  void transactions(List<TransactionCall> calls) throws IOException {
    write("transactions.txt", TransactionText.of(calls));
  }

  void report(RunReport report) throws IOException {
    write("report.txt", report.text());
    write("timeline.html", RunPage.of(report));
  }

  /** Writes the smallest bad history, as text and as a drawing, and returns the text. */
  String violation(Verdict.Violated violated) throws IOException {
    String text = TextReport.of(violated);
    write("violation.history", violated.smallest().print());
    write("violation.txt", text);
    write("violation.html", HtmlTimeline.of(violated));
    return text;
  }

  void violation(Violation violation) throws IOException {
    write("violation.txt", TransactionText.of(violation));
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(folder);
    Files.writeString(folder.resolve(name), text);
  }
}
