package sessionmesh.staff;

class Holidays {}
