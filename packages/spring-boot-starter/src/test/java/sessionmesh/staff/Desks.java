package sessionmesh.staff;

class Desks {}
