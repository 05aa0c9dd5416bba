package shop;

import org.springframework.data.jpa.repository.JpaRepository;

interface Customers extends JpaRepository<Entities.Customer, Long> {}
