package sessionmesh.staff;

class Teams {}
