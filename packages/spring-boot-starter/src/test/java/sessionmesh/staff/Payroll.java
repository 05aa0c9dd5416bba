package sessionmesh.staff;

class Payroll {}
