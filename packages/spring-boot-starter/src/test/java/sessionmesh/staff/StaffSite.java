package sessionmesh.staff;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

/** Another project than that of the other tests, with the five classes that a refusal needs. */
@EnableAutoConfiguration
@Import({Payroll.class, Holidays.class, Desks.class, Teams.class})
public class StaffSite {}
