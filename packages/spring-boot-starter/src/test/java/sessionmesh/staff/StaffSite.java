package sessionmesh.staff;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

/** Another project than that of the other tests, with classes of its own. */
@EnableAutoConfiguration
@Import({Payroll.class, Holidays.class})
public class StaffSite {}
