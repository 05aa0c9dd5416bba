<%
  Integer before = (Integer) session.getAttribute("views");
  int views = before == null ? 1 : before + 1;
  session.setAttribute("views", views);
%><%= views %> views
