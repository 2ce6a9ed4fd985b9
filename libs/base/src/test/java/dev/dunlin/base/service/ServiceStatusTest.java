// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.feed.FeedStatus;
import dev.dunlin.base.feed.FollowerNote;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.PartnerAnswer;
import dev.dunlin.base.service.ServiceReport.Service;
import dev.dunlin.base.service.ServiceReport.State;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceStatusTest {
    private static final Problem ERROR =
            new Problem(Problem.Kind.ERROR, "s3://a: x=1; ü", "fix, retry");

    private List<ReceivedReport> reports = List.of();

    private static ServiceReport report(String process, State state, Problem... problems) {
        return new ServiceReport(
                Service.ARCHIVE, process, state, List.of(problems), ServiceReport.Result.NONE);
    }

    private ServiceStatus at(long seconds) {
        return new ServiceStatus(reports, seconds * 1000);
    }

    private void receive(long seconds, ServiceReport report) {
        reports = at(seconds).adding(report);
    }

    @Test
    void givenTheReleasedText_whenParsedAndEncoded_thenItIsTheSame() {
        String text =
                "received=5;since=4;service=archive;process=a@host;state=stalled;"
                        + "restored=1;duration=2;keys=3;"
                        + "problem=error/s3%3A%2F%2Fa%3A+x%3D1%3B+%C3%BC/fix%2C+retry";
        var report =
                new ReceivedReport(
                        new ServiceReport(
                                Service.ARCHIVE,
                                "a@host",
                                State.STALLED,
                                List.of(ERROR),
                                new ServiceReport.Result(1, 2, 3)),
                        5,
                        4);

        assertThat(report.encode()).isEqualTo(text);
        assertThat(ReceivedReport.parse(text + ";later=1")).contains(report);
        assertThat(ReceivedReport.parse(text + "%")).isEmpty();
    }

    @Test
    void givenLongTextsWithControlCharacters_whenReported_thenTheyAreLinesThatANodeTakes() {
        var problem =
                new Problem(Problem.Kind.ERROR, "\r\n\033" + "€".repeat(9999), "€".repeat(9999));
        ServiceReport report =
                report(
                        "a",
                        State.STALLED,
                        Collections.nCopies(99, problem).toArray(Problem[]::new));

        assertThat(problem.what()).startsWith("   €");
        assertThat(report.encode()).hasSizeLessThan(ServiceReport.TEXT_BYTES_MAX);
        assertThat(ServiceReport.parse(report.encode())).isEqualTo(report);
    }

    @Test
    void givenAnArchiverThatIsKilledAgainAndAgain_whenAMinuteHasPassed_thenTheArchiveIsEmpty() {
        for (int second = 0; second <= 60; second++) {
            receive(second, report("p" + second, State.STARTING));
        }

        assertThat(reports).hasSizeLessThan(10);
        assertThat(at(60).hasEmptyArchive(-1)).isFalse();
        assertThat(at(61).hasEmptyArchive(-1)).isTrue();
        assertThat(at(999_999).hasEmptyArchive(-1)).isTrue();
        assertThat(at(61).hasEmptyArchive(0)).isFalse();
    }

    @Test
    void givenSeveralArchivers_whenOneWorks_thenItHidesOnlyThoseThatAreGone() {
        receive(0, report("a", State.EXITED, ERROR));
        assertThat(at(0).count(Service.ARCHIVE, Problem.Kind.ERROR)).isOne();
        receive(1, report("b", State.WORKING));
        assertThat(at(1).count(Service.ARCHIVE, Problem.Kind.ERROR)).isZero();
        receive(2, report("c", State.STALLED, ERROR));
        receive(3, report("b", State.WORKING));
        assertThat(at(3).count(Service.ARCHIVE, Problem.Kind.ERROR)).isOne();
        assertThat(at(33).count(Service.ARCHIVE, Problem.Kind.ERROR)).isZero();
    }

    @Test
    void givenANodeThatMissedTheEndOfTheArchive_whenAllAreAsked_thenItsReportIsVoid() {
        receive(1, report("a", State.STALLED, ERROR));
        Map<String, String> missed = at(1).fields();
        receive(2, report("", State.ENDED));

        assertThat(ServiceStatus.of(List.of(missed, Map.of())).newest(Service.ARCHIVE)).isPresent();
        assertThat(ServiceStatus.of(List.of(missed, at(2).fields())).newest(Service.ARCHIVE))
                .isEmpty();
        receive(500, report("b", State.STARTING));
        assertThat(at(501).hasEmptyArchive(-1)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "ACTIVE, 40000, -1, 0, false",
        "ACTIVE, 39999, -1, 1, true",
        "ACTIVE, 0, -1, 0, true",
        "ACTIVE, 0, -1, 1, false",
        "ACTIVE, 0, 5, 1, true",
        "ACTIVE, 0, 5, 2, false",
        "STANDBY, 0, -1, 0, false",
        "NONE, 0, -1, 0, false"
    })
    void givenAPrimary_whenItHasNoSignOfItsStandby_thenThatIsMissing(
            Pairing.Role role, long untilMs, long archiveLagMs, int readers, boolean missing) {
        var feed =
                new FeedStatus(
                        role,
                        1,
                        -1,
                        0,
                        archiveLagMs,
                        new FollowerNote("", untilMs),
                        "",
                        PartnerAnswer.CLEAR);

        assertThat(at(100).lacksStandby(feed, readers)).isEqualTo(missing);
        receive(
                99,
                new ServiceReport(
                        Service.STANDBY,
                        "a",
                        State.PREPARING,
                        List.of(),
                        ServiceReport.Result.NONE));
        assertThat(at(100).lacksStandby(feed, readers)).isFalse();
    }
}
